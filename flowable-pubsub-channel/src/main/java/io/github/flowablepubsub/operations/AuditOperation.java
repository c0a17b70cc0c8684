package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.inbox.AuditEntry;
import java.util.List;

/**
 * One thing that an operator did: a single action, or a bulk operation with an audit entry for each of its messages.
 *
 * @param first its first entry, whose id identifies the operation
 * @param entries number of its entries
 * @param channels keys of the channels of its entries, sorted
 */
public record AuditOperation(AuditEntry first, long entries, List<String> channels) {}
