package io.github.flowablepubsub.operations;

import java.util.List;
import java.util.Map;

/**
 * The result of this node's last check of waiting instances and sends, for health and metrics.
 *
 * @param overdue overdue instances by channel key; zero for a deployed channel without any. The empty key counts those
 *     whose channel is not known
 * @param outbound the counts of unsent events of each outbound channel
 */
public record InstanceStatus(Map<String, Long> overdue, List<Sends.Channel> outbound) {}
