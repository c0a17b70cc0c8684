package io.github.flowablepubsub.operations.instances;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Summarizes a process or case definition: the events it receives, the channels it sends to, and the definitions it
 * calls. Expressions are not evaluated.
 *
 * @param processKey null for a case
 * @param tenant empty if it has none
 * @param events the keys of the events that it receives
 * @param channelKeys the channel keys of each send task, separated by commas
 * @param calledProcesses keys of process definitions
 * @param calledCases keys of case definitions
 */
record ModelOutline(
        @Nullable String processKey,
        String tenant,
        List<String> events,
        List<String> channelKeys,
        List<String> calledProcesses,
        List<String> calledCases) {}
