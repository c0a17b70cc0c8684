package io.github.flowablepubsub.store;

/** Asks for an instance's lock behind a savepoint, because a failed statement aborts a transaction on PostgreSQL. */
final class RecoverableLock {

    private static final String NO_SUCH_SAVEPOINT = "3B001";

    private RecoverableLock() {}

    /** Returns whether this transaction has the lock. */
    static boolean tryLock(InstanceLockMapper locks, String instance) {
        boolean free = true;
        locks.setSavepoint();
        try {
            locks.tryLock(instance);
        } catch (RuntimeException failure) {
            if (!InstanceLockMapper.isLockedElsewhere(failure)) {
                throw failure;
            }
            recoverFrom(failure, locks);
            free = false;
        }
        unlessReleasedByDriver(locks::releaseSavepoint);
        return free;
    }

    /** Rethrows the failure if it has ended the whole transaction, as a deadlock does on MySQL. */
    private static void recoverFrom(RuntimeException failure, InstanceLockMapper locks) {
        try {
            unlessReleasedByDriver(locks::rollBackToSavepoint);
        } catch (RuntimeException transactionEnded) {
            failure.addSuppressed(transactionEnded);
            throw failure;
        }
    }

    /**
     * With {@code autosave=always} and {@code cleanupSavepoints}, older PostgreSQL drivers release every savepoint at
     * once. They also roll back each failed statement themselves. The other databases report other SQLStates.
     */
    private static void unlessReleasedByDriver(Runnable useSavepoint) {
        try {
            useSavepoint.run();
        } catch (RuntimeException e) {
            if (!DatabaseFailures.hasState(e, NO_SUCH_SAVEPOINT)) {
                throw e;
            }
        }
    }
}
