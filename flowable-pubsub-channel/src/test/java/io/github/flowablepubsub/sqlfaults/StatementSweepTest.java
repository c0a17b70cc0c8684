package io.github.flowablepubsub.sqlfaults;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.sqlfaults.FailingDatabase.Call;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks the guarantees while each database call fails in turn. First records the statements and commits of each step
 * of the {@link Story}. Then repeats the story for every N and every {@link Fault}: each such run, called a play, fails
 * the Nth call of each step. By default only a seeded sample of the plays runs; {@code -Dsweep.plays=all} runs them
 * all.
 */
@Tag("extended")
@Tag("spring-boot")
@Tag("slow")
class StatementSweepTest {

    private static final String PLAYS = System.getProperty("sweep.plays", "8");
    private static final long SEED = Long.getLong("sweep.seed", 4711);

    /** The number of {@link Shop} fixtures that run in parallel. Each spends most of its time waiting. */
    private static final int SHOPS = Integer.getInteger("sweep.shops", 3);

    private record Play(int n, Fault fault) {}

    private final AtomicInteger orders = new AtomicInteger();
    private final AtomicInteger planned = new AtomicInteger();
    private final AtomicInteger injected = new AtomicInteger();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();

    @ParameterizedTest
    @EnumSource(Shop.Channel.class)
    void everyGuaranteeHoldsWhicheverDatabaseCallFails(Shop.Channel channel) throws Exception {
        List<List<Call>> calls = recordCalls(channel);
        Queue<Play> plays = new ConcurrentLinkedQueue<>(choosePlays(calls));
        int count = plays.size();

        ExecutorService threads = Executors.newFixedThreadPool(SHOPS);
        try {
            Callable<Object> shop = Executors.callable(() -> playAll(channel, calls, plays));
            for (Future<Object> done : threads.invokeAll(Collections.nCopies(SHOPS, shop))) {
                done.get();
            }
        } finally {
            threads.shutdownNow();
        }

        System.out.printf(
                "Statement sweep, %s: calls per step %s, %d plays, %s of %s faults reached their call%n",
                channel, calls.stream().map(List::size).toList(), count, injected, planned);
        assertThat(violations).isEmpty();
        assertThat(injected.get()).as("faults that reached their call").isGreaterThan(planned.get() / 2);
    }

    /**
     * Runs the {@code Story} without a fault, and returns each step's database calls. A call by a periodic background
     * task is listed only for the first step in which it occurs.
     */
    private List<List<Call>> recordCalls(Shop.Channel channel) {
        try (Shop shop = new Shop(channel)) {
            newStory(shop).steps().forEach(step -> step.play().run()); // fills the caches
            Set<String> ofTimers = new HashSet<>();
            List<List<Call>> calls = new ArrayList<>();
            Story story = newStory(shop);
            for (Story.Step step : story.steps()) {
                play(shop, step, null, null);
                calls.add(shop.failing.calls().stream()
                        .filter(call -> !call.periodic() || ofTimers.add(call.name()))
                        .toList());
            }
            story.checkEnding();
            return calls;
        }
    }

    private static List<Play> choosePlays(List<List<Call>> calls) {
        int longest = calls.stream().mapToInt(List::size).max().orElseThrow();
        if (PLAYS.equals("all")) {
            return IntStream.range(0, longest)
                    .boxed()
                    .flatMap(n -> Fault.all().stream().map(fault -> new Play(n, fault)))
                    .toList();
        }
        // Picks call indexes from the lower half, because few steps make enough calls to reach the higher indexes.
        Random random = new Random(SEED);
        List<Fault> faults = Fault.all();
        return IntStream.range(0, Integer.parseInt(PLAYS))
                .mapToObj(i -> new Play(random.nextInt(longest / 2), faults.get(i % faults.size())))
                .toList();
    }

    private void playAll(Shop.Channel channel, List<List<Call>> calls, Queue<Play> plays) {
        while (!plays.isEmpty()) {
            try (Shop shop = new Shop(channel)) {
                Play play = plays.poll();
                while (play != null && holds(shop, calls, play)) { // after a violation, use a fresh Shop
                    play = plays.poll();
                }
            }
        }
    }

    private boolean holds(Shop shop, List<List<Call>> calls, Play play) {
        Story story = newStory(shop);
        String where = "";
        try {
            for (int i = 0; i < calls.size(); i++) {
                Story.Step step = story.steps().get(i);
                Call call = failingCall(calls.get(i), play);
                where = step.name() + ", failing " + call;
                play(shop, step, call, play.fault());
            }
            where = "the ending";
            shop.failing.begin(null, null);
            story.checkEnding();
            return true;
        } catch (RuntimeException | AssertionError e) {
            String violation = "%s at %s: %s. Last rows: %s"
                    .formatted(
                            play,
                            where,
                            e,
                            shop.inbox.rows("STATE_ <> 'DONE' and ID_ > (select max(ID_) - 3 from FLW_PUBSUB_INBOX)"));
            System.out.println("Violation: " + violation);
            violations.add(violation);
            return false;
        }
    }

    /**
     * Returns which of a step's database calls must fail in this run. Returns null if the step has too few calls, or if
     * the call is a commit's response and the fault is not a lost connection.
     */
    private static Call failingCall(List<Call> calls, Play play) {
        if (play.n() >= calls.size()) {
            return null;
        }
        Call call = calls.get(play.n());
        boolean answer = call.name().startsWith(FailingDatabase.ANSWER);
        return answer && play.fault().cause() != Fault.Cause.LOST_CONNECTION ? null : call;
    }

    private void play(Shop shop, Story.Step step, Call failing, Fault fault) {
        long nacks = shop.server.stats(Shop.SUBSCRIPTION).nacks();
        shop.failing.begin(failing, fault);
        step.play().run();
        if (!step.leavesMessage()) {
            Story.until(
                    "all acks and a quiet database",
                    () -> shop.server.unacked(Shop.SUBSCRIPTION) == 0 && shop.failing.isQuiet());
        }
        // Nacks are expected if the fault hit the process instance. Otherwise the fault may cause only one nack per
        // message, and only if the plugin's test write to the database failed too.
        if (!shop.failing.hasFailedTheProcess()) {
            assertThat(shop.server.stats(Shop.SUBSCRIPTION).nacks() - nacks)
                    .as("nacks, which use up delivery attempts")
                    .isLessThanOrEqualTo(step.nacks() + (shop.failing.hasFailedTheProbe() ? step.messages() : 0));
        }
        if (failing != null) {
            planned.incrementAndGet();
            injected.addAndGet(shop.failing.hasFailed() ? 1 : 0);
        }
    }

    private Story newStory(Shop shop) {
        return new Story(shop, "A-" + orders.incrementAndGet());
    }
}
