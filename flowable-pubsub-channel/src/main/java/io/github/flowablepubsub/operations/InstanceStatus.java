package io.github.flowablepubsub.operations;

import java.util.List;
import java.util.Map;

/**
 * The result of this node's last check of waiting instances and sends, for health and metrics.
 *
 * @param overdue overdue waits by channel key; zero for a deployed channel without any
 * @param outbound the counts of unsent events of each outbound channel
 */
public record InstanceStatus(Map<String, Long> overdue, List<Sends.Channel> outbound) {}
