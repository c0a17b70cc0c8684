package io.github.flowablepubsub.server.interleavings;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses random sequences, and favours those that no earlier run has tried.
 *
 * <p>A step draws a priority when it becomes possible, and keeps it, so that one job can lag behind many other steps.
 * The step with the highest priority goes next. If that is a message, it may overtake one of the pending jobs.
 *
 * <p>The search also remembers which move has led from which situation to which. It passes over a move if all that can
 * follow it has been tried. Once everything has been tried, it starts afresh, because a situation does not show the
 * variables, which can depend on the sequence.
 *
 * <p>A <em>race</em> is an overlap whose message has a receiver. Only races can show a job's stale reads, and chance
 * alone would leave many out. So a race that has rarely been played is taken as soon as it is possible.
 */
final class MoveSearch implements MoveChooser {

    /** The moves that are possible in one situation, and where the tried ones have led. */
    private static final class Situation {
        final int moves;
        final Map<String, Situation> tried = new HashMap<>();
        final Map<Step, Boolean> hasReceiver = new HashMap<>();

        Situation(int moves) {
            this.moves = moves;
        }
    }

    private record Taken(Situation from, String move) {}

    private record Candidate(Move move, double priority, double tieBreak) {}

    /** A race goes before the priorities until it has been played once in this many runs. */
    private static final int RUNS_PER_RACE = 20;

    private static final Comparator<Candidate> BEST_FIRST = Comparator.comparingDouble(Candidate::priority)
            .thenComparingDouble(Candidate::tieBreak)
            .reversed();

    private final Situation end = new Situation(0);
    private final SplittableRandom random;
    private final Map<String, Situation> situations = new HashMap<>();
    private final Map<String, Double> priorities = new HashMap<>();

    /** How often each race has been played, in any situation. */
    private final Multiset<String> races = HashMultiset.create();

    private int runs;
    private @Nullable Situation start;
    private @Nullable Taken last;

    MoveSearch(long seed) {
        random = new SplittableRandom(seed);
    }

    @Override
    public Move choose(List<Step> possible, String situation, Predicate<Step> hasReceiver) {
        List<Move> moves = byPriority(possible);
        Situation here = situations.computeIfAbsent(situation, unused -> new Situation(moves.size()));
        arriveAt(here);
        Predicate<Move> isRace = move -> move.overtaking() != null
                && here.hasReceiver.computeIfAbsent(move.overtaking().message(), hasReceiver::test);
        Move chosen = moves.stream()
                .filter(move -> !here.tried.containsKey(move.key()) && isRare(move) && isRace.test(move))
                .findFirst()
                .or(() -> moves.stream()
                        .filter(move -> leadsToUntried(here.tried.get(move.key())))
                        .findFirst())
                .orElse(moves.get(0));
        if (isRace.test(chosen)) {
            races.add(chosen.key());
        }
        last = new Taken(here, chosen.key());
        return chosen;
    }

    private boolean isRare(Move race) {
        return races.count(race.key()) <= runs / RUNS_PER_RACE;
    }

    @Override
    public void runEnded() {
        arriveAt(end);
        last = null;
        runs++;
        priorities.clear();
        if (!leadsToUntried(start)) {
            situations.clear();
        }
    }

    private void arriveAt(Situation situation) {
        if (last == null) {
            start = situation;
        } else {
            last.from().tried.put(last.move(), situation);
        }
    }

    private List<Move> byPriority(List<Step> possible) {
        List<Candidate> candidates = new ArrayList<>();
        for (Step step : possible) {
            double priority = priorities.computeIfAbsent(step.id(), unused -> random.nextDouble());
            for (Move move : movesOf(step, possible)) {
                candidates.add(new Candidate(move, priority, random.nextDouble()));
            }
        }
        return candidates.stream().sorted(BEST_FIRST).map(Candidate::move).toList();
    }

    /** Overlaps go by the message's priority, or each pending message would be used up by the first jobs of a run. */
    private static List<Move> movesOf(Step step, List<Step> possible) {
        List<Move> moves = new ArrayList<>(List.of(new Move(step)));
        for (Step job : possible) {
            if (step.kind() == Step.Kind.MESSAGE && job.kind().canBeOvertaken()) {
                for (Move.Moment moment : Move.Moment.values()) {
                    moves.add(new Move(job, new Move.Overtaking(step, moment)));
                }
            }
        }
        return moves;
    }

    /**
     * Returns whether an untried move can be reached.
     *
     * @param from where a move has led; null if the move itself is untried
     */
    private static boolean leadsToUntried(@Nullable Situation from) {
        if (from == null) {
            return true;
        }
        Set<Situation> seen = new HashSet<>(Set.of(from));
        Deque<Situation> open = new ArrayDeque<>(seen);
        while (!open.isEmpty()) {
            Situation situation = open.pop();
            if (situation.tried.size() < situation.moves) {
                return true;
            }
            situation.tried.values().stream().filter(seen::add).forEach(open::push);
        }
        return false;
    }
}
