package io.github.flowablepubsub.server.interleavings;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Words when each message of a run was published. That can be long before its delivery, and decides its turn. */
final class PublishTimes {

    private final Arrivals arrivals;
    private final RunClock clock;
    private final Map<RunMessage, String> times = new LinkedHashMap<>();
    private final Map<RunMessage, String> lastMoments = new HashMap<>();

    PublishTimes(Arrivals arrivals, RunClock clock) {
        this.arrivals = arrivals;
        this.clock = clock;
    }

    /** Notes that the current step publishes a message just before this timer is due, unless it is published already. */
    void noteLastMoment(RunMessage message, String timer) {
        lastMoments.put(message, ", just before the timer " + timer + " is due");
    }

    /** Notes the messages that were published since the last call. */
    void noteStep(int number) {
        arrivals.published()
                .forEach(message -> times.putIfAbsent(
                        message, "step " + number + ", " + clock.describe() + lastMoments.getOrDefault(message, "")));
    }

    /** Returns a line for each message, oldest first. */
    List<String> lines() {
        return times.entrySet().stream()
                .map(time -> time.getKey().name() + ": " + time.getValue())
                .toList();
    }
}
