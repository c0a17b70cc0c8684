/**
 * Runs a fixed test scenario repeatedly, fails each of its SQL statements and commits in turn, and checks the plugin's
 * guarantees afterwards.
 */
package io.github.flowablepubsub.sqlfaults;
