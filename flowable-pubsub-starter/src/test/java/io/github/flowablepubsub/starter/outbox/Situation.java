package io.github.flowablepubsub.starter.outbox;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import io.github.flowablepubsub.starter.outbox.Shop.Way;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.flowable.common.engine.impl.interceptor.CommandConfig;

/** A send, the transaction around it, and whether something in that transaction fails. */
record Situation(Kind kind, Way way, boolean fails) {

    enum Kind {
        UNIQUE_KEY_AT_THE_COMMIT,
        NEW_TRANSACTION_IN_A_LISTENER,
        SAVEPOINT,
        LATER_BEFORE_COMMIT_LISTENER,
        NEW_TRANSACTION_IN_A_STEP,
        TWO_SENDS
    }

    static List<Situation> all() {
        return Stream.of(Kind.values())
                .flatMap(kind -> Stream.of(Way.values())
                        .flatMap(way -> Stream.of(true, false).map(fails -> new Situation(kind, way, fails))))
                .toList();
    }

    /** Returns the texts that must reach the topic. */
    List<String> expected() {
        if (fails && kind != Kind.NEW_TRANSACTION_IN_A_STEP) {
            return List.of();
        }
        return (kind == Kind.TWO_SENDS ? Stream.of(way, otherWay()) : Stream.of(way))
                .map(sent -> sent.name().toLowerCase(Locale.ROOT))
                .toList();
    }

    private Way otherWay() {
        return way == Way.TASK ? Way.REGISTRY : Way.TASK;
    }

    String order(String prefix) {
        return prefix + "-" + kind + "-" + way + "-" + fails;
    }

    void play(Shop shop, String prefix) {
        String order = order(prefix);
        Runnable send = () -> shop.send(way, order);
        switch (kind) {
            case UNIQUE_KEY_AT_THE_COMMIT ->
                expectingFailure(() -> shop.inTransaction(any -> {
                    shop.store(order);
                    shop.store(fails ? order : order + "b");
                    send.run();
                }));
            case NEW_TRANSACTION_IN_A_LISTENER ->
                shop.inTransaction(any -> shop.context.publishEvent(new Shop.AfterCommit(() -> expectingFailure(
                        () -> shop.transaction(PROPAGATION_REQUIRES_NEW).executeWithoutResult(inner -> {
                            send.run();
                            mayFail();
                        })))));
            case SAVEPOINT ->
                shop.inTransaction(any -> expectingFailure(
                        () -> shop.transaction(PROPAGATION_NESTED).executeWithoutResult(inner -> {
                            send.run();
                            mayFail();
                        })));
            case LATER_BEFORE_COMMIT_LISTENER ->
                expectingFailure(() -> shop.inTransaction(any -> {
                    send.run();
                    shop.context.publishEvent(new Shop.BeforeCommit(this::mayFail));
                }));
            case NEW_TRANSACTION_IN_A_STEP ->
                expectingFailure(() -> shop.inStep(order, () -> {
                    inNewTransaction(shop, send);
                    mayFail();
                }));
            case TWO_SENDS ->
                expectingFailure(() -> shop.inTransaction(any -> {
                    send.run();
                    shop.send(otherWay(), order);
                    mayFail();
                }));
        }
    }

    /** Flowable stores an instance in a step's new transaction only if Flowable itself has begun it. */
    private void inNewTransaction(Shop shop, Runnable send) {
        if (way == Way.REGISTRY) {
            shop.transaction(PROPAGATION_REQUIRES_NEW).executeWithoutResult(inner -> send.run());
            return;
        }
        shop.node.engine.getManagementService().executeCommand(new CommandConfig().transactionRequiresNew(), any -> {
            send.run();
            return null;
        });
    }

    private void mayFail() {
        if (fails) {
            throw new IllegalStateException("declined");
        }
    }

    private void expectingFailure(Runnable work) {
        if (fails) {
            assertThatThrownBy(work::run)
                    .hasStackTraceContaining(kind == Kind.UNIQUE_KEY_AT_THE_COMMIT ? "duplicate key" : "declined");
        } else {
            work.run();
        }
    }
}
