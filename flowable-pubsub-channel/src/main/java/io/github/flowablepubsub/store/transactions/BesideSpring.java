package io.github.flowablepubsub.store.transactions;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.jspecify.annotations.Nullable;

/**
 * Ties an {@link OwnTransaction} to the thread's Spring transaction, which holds the writes to the app's database.
 * Ours commits right after Spring's. If that one fails, as when JPA flushes, a message is retried. The opposite
 * sequence would lose the app's writes.
 */
final class BesideSpring implements SpringTransaction.Callbacks {

    /** The key among Spring's resources of the thread. Spring's own key is the data source. */
    private record Key(DataSource source) {}

    private final Key key;
    private final OwnTransaction transaction;
    private final List<Runnable> afterLateCommit = new ArrayList<>();

    private BesideSpring(Key key, OwnTransaction transaction) {
        this.key = key;
        this.transaction = transaction;
    }

    static BesideSpring begin(CommandContext command, DataSource source) throws SQLException {
        OwnTransaction transaction = new OwnTransaction(SpringTransaction.holdConnection(source));
        BesideSpring beside = new BesideSpring(new Key(source), transaction);
        SpringTransaction.runFirst(beside);
        beside.resume();
        transaction.begin(command);
        return beside;
    }

    /** Adds the command to the transaction that an earlier command has begun. Returns null if none is open. */
    static @Nullable BesideSpring join(CommandContext command, DataSource source) throws SQLException {
        if (SpringTransaction.resource(new Key(source)) instanceof BesideSpring beside && beside.transaction.isOpen()) {
            beside.transaction.join(command);
            return beside;
        }
        return null;
    }

    /**
     * Runs the work after the commit if the transaction has begun in an {@code afterCommit} callback. Spring calls no
     * such callback that is registered so late, and a new job would stay locked for an hour.
     */
    void afterLateCommit(Runnable work) {
        afterLateCommit.add(work);
    }

    @Override
    public void suspend() {
        SpringTransaction.unbind(key);
    }

    @Override
    public void resume() {
        SpringTransaction.unbind(key); // an ended transaction may still be bound
        if (transaction.isOpen()) {
            SpringTransaction.bind(key, this);
        }
    }

    @Override
    public void beforeCommit() {
        transaction.requireIntact();
    }

    @Override
    public void afterCommit() {
        transaction.commit();
    }

    @Override
    public void afterCompletion(boolean committed) {
        SpringTransaction.unbind(key);
        if (committed && transaction.isOpen()) {
            transaction.commit();
            afterLateCommit.forEach(Runnable::run);
        }
        transaction.end();
    }
}
