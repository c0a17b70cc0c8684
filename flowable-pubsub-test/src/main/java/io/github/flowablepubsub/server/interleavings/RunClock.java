package io.github.flowablepubsub.server.interleavings;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import org.flowable.common.engine.impl.runtime.Clock;
import org.flowable.job.api.Job;
import org.jspecify.annotations.Nullable;

/**
 * The time of one run. It moves only when a timer fires, so that a run can be repeated.
 *
 * <p>The plugin compares the age of an instance, by the engine's clock, with that of a row, by the database's clock. So
 * both get the same jumps, and the engine's clock, which stands still once it is set, also gets the real time of each
 * step. The server follows the engine's clock, so that publish times and due dates can be compared. In a test without
 * timers, no clock is touched.
 */
final class RunClock implements AutoCloseable {

    /** The precision of publish times and due dates. At least that much time passes between two steps. */
    private static final Duration TICK = Duration.ofMillis(1);

    private final Stage stage;
    private final boolean used;
    private final Clock engineClock;

    /** The time that the test had set; null if the engine's clock was running. */
    private final @Nullable Calendar earlierSetting;

    private Duration elapsed = Duration.ZERO;
    private long lastSet = System.nanoTime();
    private int instances;

    RunClock(Stage stage, boolean used) {
        this.stage = stage;
        this.used = used;
        engineClock = stage.engine.getProcessEngineConfiguration().getClock();
        earlierSetting = used && standsStill() ? engineClock.getCurrentCalendar() : null;
        if (used) {
            set(stage.testEngine.now());
            stage.server.follow(stage.testEngine::now);
        }
    }

    /** Flowable's clock does not tell whether it is set, but it then ignores a tick of the system's clock. */
    private boolean standsStill() {
        Instant before = stage.testEngine.now();
        long millis = System.currentTimeMillis();
        while (System.currentTimeMillis() == millis) {
            Thread.onSpinWait();
        }
        return stage.testEngine.now().equals(before);
    }

    /** Keeps the time zone that the test has set, which {@code setCurrentTime} would replace. */
    private void set(Instant time) {
        Calendar calendar = engineClock.getCurrentCalendar();
        calendar.setTime(Date.from(time));
        engineClock.setCurrentCalendar(calendar);
    }

    /** Returns the time since the start of the run. */
    Duration elapsed() {
        return elapsed;
    }

    /**
     * Returns the time of the run at which a new timer is due. It is rounded, because the due date of a cycle or a fixed
     * date also depends on how long the steps have really taken.
     */
    Duration timeOf(Job timer) {
        long millis = Math.max(
                0,
                timer.getDuedate().toInstant().toEpochMilli()
                        - timer.getCreateTime().toInstant().toEpochMilli());
        long unit =
                (millis > Duration.ofMinutes(10).toMillis() ? Duration.ofMinutes(1) : Duration.ofSeconds(1)).toMillis();
        return elapsed.plusMillis((millis + unit / 2) / unit * unit);
    }

    /**
     * Call this before each step. After an instance has begun, a second passes, so that the clock's standstill during a
     * later step can't make the instance seem younger than the messages that followed its start.
     */
    void beginStep(int instancesSoFar) {
        if (used) {
            jump(instancesSoFar > instances ? 1 : 0);
            instances = instancesSoFar;
        }
    }

    /** Moves on to a timer's due date, which is this time of the run. Adds a sentence, unless no time passes. */
    void moveTo(Duration time, Instant dueDate, List<String> sentences) {
        Duration span = time.minus(elapsed);
        long secondsToDueDate = Duration.between(stage.testEngine.now(), dueDate)
                .plusMillis(999)
                .toSeconds();
        jump(Math.max(0, Math.max(span.toSeconds(), secondsToDueDate)));
        if (span.compareTo(Duration.ZERO) > 0) {
            sentences.add("The clock moves on by " + inWords(span)
                    + (elapsed.isZero() ? "." : ", to " + inWords(time) + " after the start."));
            elapsed = time;
        }
    }

    /** Moves on as {@link #moveTo} does, but stops a moment before the due date. Returns false if that has passed. */
    boolean moveToJustBefore(Duration time, Instant dueDate, List<String> sentences) {
        boolean isAhead = stage.testEngine.now().isBefore(dueDate);
        moveTo(time, dueDate, sentences);
        if (isAhead) {
            set(dueDate.minus(TICK));
        }
        return isAhead;
    }

    /** Ends the moment before a due date. */
    void pass(Instant dueDate) {
        if (!stage.testEngine.now().isAfter(dueDate)) {
            set(dueDate.plus(TICK));
        }
    }

    /** Returns the time of the run in words, such as {@code 14 days after the start}. */
    String describe() {
        return elapsed.isZero() ? "at the start" : inWords(elapsed) + " after the start";
    }

    private void jump(long seconds) {
        long now = System.nanoTime();
        set(stage.testEngine
                .now()
                .plusNanos(Math.max(TICK.toNanos(), now - lastSet))
                .plusSeconds(seconds));
        lastSet = now;
        if (seconds > 0) {
            stage.rows.age(seconds);
        }
    }

    /** Returns a text such as {@code 30 days 1 hour}. */
    private static String inWords(Duration time) {
        List<String> parts = new ArrayList<>();
        addPart(parts, time.toDays(), "day");
        addPart(parts, time.toHoursPart(), "hour");
        addPart(parts, time.toMinutesPart(), "minute");
        addPart(parts, time.toSecondsPart(), "second");
        return String.join(" ", parts);
    }

    private static void addPart(List<String> parts, long count, String unit) {
        if (count > 0) {
            parts.add(count + " " + unit + (count == 1 ? "" : "s"));
        }
    }

    @Override
    public void close() {
        stage.server.useOwnClock();
        if (earlierSetting != null) {
            engineClock.setCurrentCalendar(earlierSetting);
        } else if (used) {
            engineClock.reset();
        }
    }
}
