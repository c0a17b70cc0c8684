package io.github.flowablepubsub.server;

import com.google.pubsub.v1.PubsubMessage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What a test has listed and set through {@code Interleavings}, which documents each field. */
final class Scenario {

    /** A message for a topic, which is given by its full name. */
    record Publication(String topic, PubsubMessage content) {}

    record Action(String name, Runnable code) {}

    final List<Runnable> setUps = new ArrayList<>();
    final List<Publication> messages = new ArrayList<>();
    final List<Action> actions = new ArrayList<>();
    final Map<String, Map<String, Object>> userTasks = new LinkedHashMap<>();

    /** Has an element id once for each time that its timer may fire. */
    final List<String> timers = new ArrayList<>();

    final Set<String> allowedWaits = new HashSet<>();
    final Set<String> allowedUndelivered = new HashSet<>();
    boolean mayWaitAnywhere;
    int runs = 100;
    long seed = 1;
    int maxSteps = 200;
    boolean untilFirstFailure;

    @Nullable
    String replay;

    Consumer<FinishedRun> assertions = run -> {};
}
