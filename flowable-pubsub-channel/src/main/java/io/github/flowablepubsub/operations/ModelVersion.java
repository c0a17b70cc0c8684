package io.github.flowablepubsub.operations;

/**
 * Says which version of its process or case model an instance runs, as in "version 2 of 3".
 *
 * @param number the version of the instance's definition
 * @param latest the highest deployed version with that definition's key and tenant
 */
public record ModelVersion(int number, int latest) {}
