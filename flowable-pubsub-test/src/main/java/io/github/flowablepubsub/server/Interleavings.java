package io.github.flowablepubsub.server;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.server.broker.ResourceNames;
import io.github.flowablepubsub.server.interleavings.FinishedRun;
import io.github.flowablepubsub.server.interleavings.Scenario;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Plays the deployed models in many interleavings of their messages, jobs, timers and user actions. Get it from
 * {@link TestInbox#interleavings()}, list what can happen, and end with {@link #check}. Not thread safe.
 *
 * <pre>{@code
 * inbox.interleavings()
 *         .beforeEach(billing::clear)
 *         .action("start the order", () -> runtime.startProcessInstanceByKey("order", Map.of("orderId", "4711")))
 *         .message("payments", "{\"orderId\": \"4711\"}", Map.of("eventType", "paymentReceived"))
 *         .message("payments", "{\"orderId\": \"4711\"}", Map.of("eventType", "orderCancelled"))
 *         .check(run -> assertThat(billing.booked()).hasSize(run.delivered("paymentReceived").size()));
 * }</pre>
 *
 * <p>Each run starts from an empty engine, and takes the listed steps and all jobs in another sequence. A message can
 * also overtake a running job, and a job, timer or user task can overtake a delivery. The loser of such a race runs again
 * and <b>repeats its steps</b>, as in production.
 *
 * <p>A pass covers only the listed messages and answers, and a sample of their sequences. Two jobs never overlap, nor
 * do two deliveries.
 */
public final class Interleavings {

    /** The result of one run, for the assertions of {@link #check(Consumer)}. */
    public interface Run {

        /**
         * Returns the run's messages in the sequence of their arrival. They include the answers, and those that the
         * model has sent to one of its own channels. A message that several channels have stored is returned once for each.
         */
        List<Message> messages();

        /** Returns the messages of an event that have reached a receiver, in the sequence of their delivery. */
        List<Message> delivered(String eventKey);

        /** Returns the messages with which {@link Interleavings#whenSent} has answered, in the sequence of their arrival. */
        default List<Message> answers() {
            return List.of();
        }

        /** Returns the run's steps, worded as in the failure report. The wording is not API. */
        List<String> steps();
    }

    /**
     * A message, and its outcome at the end of a run.
     *
     * @param topic the topic's short name
     * @param body the body, read as UTF-8
     * @param attributes the Pub/Sub attributes
     * @param event the event key; null if the message was dropped, or has no event key
     * @param state {@code DONE}, {@code WAITING} if it has found no receiver, {@code PARKED} if it is an allowed
     *     leftover, {@code DISCARDED}, or {@code DROPPED} if the channel did not store it, as with a duplicate
     * @param reason why the message is in that state, such as {@code NO_MATCH}; null if it was delivered or dropped
     */
    public record Message(
            String topic,
            String body,
            Map<String, String> attributes,
            @Nullable String event,
            String state,
            @Nullable String reason) {}

    /**
     * A message that the model has sent to another system.
     *
     * @param body the body, read as UTF-8
     * @param attributes the Pub/Sub attributes
     */
    public record Request(String body, Map<String, String> attributes) {}

    private record RunView(FinishedRun run) implements Run {

        @Override
        public List<Message> messages() {
            return run.messages().stream().map(RunView::message).toList();
        }

        @Override
        public List<Message> delivered(String eventKey) {
            return run.delivered().stream()
                    .filter(message -> eventKey.equals(message.event()))
                    .map(RunView::message)
                    .toList();
        }

        @Override
        public List<Message> answers() {
            return run.answers().stream().map(RunView::message).toList();
        }

        @Override
        public List<String> steps() {
            return run.steps();
        }

        private static Message message(FinishedRun.Message message) {
            return new Message(
                    message.topic(),
                    message.body(),
                    message.attributes(),
                    message.event(),
                    message.state(),
                    message.reason());
        }
    }

    private final Scenario scenario = new Scenario();
    private final Consumer<Scenario> player;

    Interleavings(Consumer<Scenario> player) {
        this.player = player;
    }

    /** Adds code that runs on the empty engine before each run, for example to clear what a test double recorded. */
    public Interleavings beforeEach(Runnable setUp) {
        scenario.setUps.add(setUp);
        return this;
    }

    /** Adds a message with a UTF-8 text body, which arrives once in each run. List it twice to play a duplicate. */
    public Interleavings message(String topic, String body) {
        return message(topic, body, Map.of());
    }

    /** Adds a message with a UTF-8 text body and attributes. */
    public Interleavings message(String topic, String body, Map<String, String> attributes) {
        return message(topic, body, attributes, "");
    }

    /**
     * Adds a message with a UTF-8 text body and an ordering key. Messages with the same topic and ordering key arrive
     * in the listed sequence.
     *
     * @param orderingKey empty if the message has no ordering key
     */
    public Interleavings message(String topic, String body, Map<String, String> attributes, String orderingKey) {
        return message(topic, ByteString.copyFromUtf8(body).toByteArray(), attributes, orderingKey);
    }

    /**
     * Adds a message with a binary body, as {@link #message(String, String, Map, String)} does.
     *
     * @param orderingKey empty if the message has no ordering key
     */
    public Interleavings message(String topic, byte[] body, Map<String, String> attributes, String orderingKey) {
        scenario.messages.add(Scenario.Publication.of(topic, body, attributes, orderingKey));
        return this;
    }

    /**
     * Lets the message that was listed last arrive only after a step. In a run without that step, it does not arrive.
     *
     * @param step the id of an element that a token must have reached, the name of an action, or a listed message by
     *     its position, such as {@code m1} for the first
     * @throws IllegalStateException if no message is listed yet, or the last one already follows a step
     */
    public Interleavings after(String step) {
        if (scenario.messages.isEmpty()
                || scenario.predecessors.putIfAbsent(scenario.messages.size() - 1, step) != null) {
            throw new IllegalStateException("after(\"" + step
                    + "\") must follow the message that it delays, and a message can follow only one step");
        }
        return this;
    }

    /**
     * Plays the system that answers the model's messages on a topic. Each message of an answer is a step that can come
     * at any time after its request. If a send job runs again and repeats its request, the answer is repeated too.
     *
     * @param partner is called once for each request, on the test's thread. An exception fails the run
     * @throws IllegalArgumentException if the topic already has a partner
     */
    public Interleavings whenSent(String topic, Function<Request, Answer> partner) {
        Scenario.Partner earlier = scenario.partners.putIfAbsent(ResourceNames.topic(topic), sent -> {
            Answer answer = partner.apply(new Request(sent.getData().toStringUtf8(), sent.getAttributesMap()));
            return Objects.requireNonNull(answer, "The answer is null. Return Answer.nothing() instead").alternatives;
        });
        if (earlier != null) {
            throw new IllegalArgumentException("whenSent is already listed for the topic " + topic
                    + ". Combine the answers with Answer.oneOf or Answer.allOf");
        }
        return this;
    }

    /**
     * Adds your own code as a step, such as the start of an instance. It runs once in each run, on the test's thread.
     * Actions keep their listed sequence. An exception fails the run.
     *
     * @param name names the step in the failure report
     */
    public Interleavings action(String name, Runnable action) {
        scenario.actions.add(new Scenario.Action(name, action));
        return this;
    }

    /** Completes every user task with this element id, each as a step of its own. Other user tasks stay open. */
    public Interleavings userTask(String elementId) {
        return userTask(elementId, Map.of());
    }

    /**
     * Completes every user task with this element id, and sets these variables.
     *
     * @throws IllegalArgumentException if the user task is already listed with other variables
     */
    public Interleavings userTask(String elementId, Map<String, ?> variables) {
        var earlier = scenario.userTasks.putIfAbsent(elementId, Collections.unmodifiableMap(new HashMap<>(variables)));
        if (earlier != null && !earlier.equals(variables)) {
            throw new IllegalArgumentException("The user task " + elementId + " is already listed with other variables."
                    + " A test completes it in only one way, so write a test for each result");
        }
        return this;
    }

    /**
     * Lets the timer event with this element id fire once in each run. List it again to let it fire again. Timers fire
     * in the sequence of their due dates. The engine's clock moves to each due date, and buffered messages expire. Other
     * timers never fire, except with {@link #allTimers(Duration)}.
     */
    public Interleavings timer(String elementId) {
        scenario.timers.add(elementId);
        return this;
    }

    /**
     * Lets every timer fire that is due within this time from the start of a run, as {@link #timer} does. An instance
     * that has a later timer may still wait at the end.
     *
     * @throws IllegalArgumentException if the duration is not positive
     */
    public Interleavings allTimers(Duration limit) {
        scenario.timeLimit = requirePositive("allTimers", limit);
        return this;
    }

    /**
     * Lets every timer fire, until this many have fired in a run. See {@link #allTimers(Duration)}. If both limits are
     * set, both apply.
     *
     * @throws IllegalArgumentException if the number is less than 1
     */
    public Interleavings allTimers(int limit) {
        scenario.timerLimit = requirePositive("allTimers", limit);
        return this;
    }

    /**
     * Allows instances that still wait at the end of a run. A stranded instance always fails the run.
     *
     * @param elementIds the elements at which they may wait; none to allow every element
     */
    public Interleavings allowWaiting(String... elementIds) {
        scenario.mayWaitAnywhere |= elementIds.length == 0;
        scenario.allowedWaits.addAll(List.of(elementIds));
        return this;
    }

    /**
     * Allows messages of these events to come too late in some runs: they still wait at the end, expire, or are parked as
     * {@code LEFTOVER}. In production, an operator has to look at each. A message still fails the test if a wait for its
     * event ignores it because of a wrong key, or if it expires, and its instance waits for it later.
     */
    public Interleavings allowLeftover(String... eventKeys) {
        scenario.allowedLeftovers.addAll(List.of(eventKeys));
        return this;
    }

    /** Allows the model to cancel the jobs of these elements, as when it withdraws a request that is not sent yet. */
    public Interleavings allowCancelledJob(String... elementIds) {
        scenario.allowedCancellations.addAll(List.of(elementIds));
        return this;
    }

    /** Fails the test unless each of these elements is reached in some run. */
    public Interleavings requireReached(String... elementIds) {
        scenario.requiredElements.addAll(List.of(elementIds));
        return this;
    }

    /**
     * Allows messages of this event never to be delivered. They may find no receiver in any run, which otherwise
     * suggests a wrong correlation key. They may also be left over, or be dropped as duplicates although they differ.
     */
    public Interleavings allowUndelivered(String eventKey) {
        scenario.allowedUndelivered.add(eventKey);
        return this;
    }

    /**
     * Sets the number of runs. The default is 100.
     *
     * @throws IllegalArgumentException if the number is less than 1
     */
    public Interleavings runs(int runs) {
        scenario.runs = requirePositive("runs", runs);
        return this;
    }

    /** Sets the seed of the random sequences. The same seed gives the same runs. The default is 1. */
    public Interleavings seed(long seed) {
        scenario.seed = seed;
        return this;
    }

    /**
     * Sets the number of steps after which a run counts as an endless loop. The default is 200.
     *
     * @throws IllegalArgumentException if the number is less than 1
     */
    public Interleavings maxSteps(int maxSteps) {
        scenario.maxSteps = requirePositive("maxSteps", maxSteps);
        return this;
    }

    /**
     * Plays only one run, instead of searching. If the model has changed, the run skips the steps that no longer exist,
     * and takes new steps when no listed one is possible.
     *
     * @param steps the text that the failure report shows for that run
     */
    public Interleavings replay(String steps) {
        scenario.replay = steps;
        return this;
    }

    /** Reports the first failing run as it is, which is all that the benchmark of the search needs. */
    Interleavings withoutShortening() {
        scenario.shortens = false;
        return this;
    }

    /** Plays the runs with only the built-in checks; see {@link #check(Consumer)}. */
    public void check() {
        check(run -> {});
    }

    /**
     * Plays the runs, until one fails. A run fails if a message is parked, left over, or dropped as a duplicate although
     * it differs. It also fails if a delivery or job keeps failing, a job with work to do is cancelled, or an instance
     * has not ended. After a pass, the elements that no run has reached are logged.
     *
     * <p>The async executor is stopped meanwhile. Afterwards, also after a failure, the executor and the engine's clock are as they were, and the
     * runs' instances, history and messages are deleted.
     *
     * @param assertions your own checks, which are called at the end of each run that has not failed yet. The engine
     *     then still has the run's instances and history, and the server has the run's published messages
     * @throws AssertionError if a run fails, with the steps of that run, shortened. Also if something that is listed took effect in no run
     * @throws IllegalStateException if the engine or the inbox is not empty at the start, another engine works on the
     *     database, or the runs reach a case, an external worker task, or a channel with {@code afterCorrelation}
     */
    public void check(Consumer<Run> assertions) {
        scenario.assertions = run -> assertions.accept(new RunView(run));
        player.accept(scenario);
    }

    static Duration requirePositive(String name, Duration value) {
        if (value.isNegative() || value.isZero()) {
            throw new IllegalArgumentException(name + " needs a positive duration, but got " + value);
        }
        return value;
    }

    private static int requirePositive(String name, int value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + " must be at least 1, but is " + value);
        }
        return value;
    }
}
