package io.github.flowablepubsub.server.interleavings;

import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.server.support.Internal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What a test has listed and set through {@code Interleavings}, which documents each field. */
@Internal
public final class Scenario {

    /** A message for a topic, which is given by its full name. */
    public record Publication(String topic, PubsubMessage content) {}

    public record Action(String name, Runnable code) {}

    public final List<Runnable> setUps = new ArrayList<>();
    public final List<Publication> messages = new ArrayList<>();
    public final List<Action> actions = new ArrayList<>();
    public final Map<String, Map<String, Object>> userTasks = new LinkedHashMap<>();

    /** Has an element id once for each time that its timer may fire. */
    public final List<String> timers = new ArrayList<>();

    public final Set<String> allowedWaits = new HashSet<>();
    public final Set<String> allowedUndelivered = new HashSet<>();
    public boolean mayWaitAnywhere;
    public int runs = 100;
    public long seed = 1;
    public int maxSteps = 200;
    public boolean untilFirstFailure;

    @Nullable
    public String replay;

    public Consumer<FinishedRun> assertions = run -> {};
}
