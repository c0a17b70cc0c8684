package io.github.flowablepubsub.lab;

import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceLockMapper.LockTimeout;
import java.util.concurrent.CompletableFuture;
import org.flowable.engine.ProcessEngine;

/** Stands in for a second node where a test must decide which node delivers a message. */
public final class OtherNode {
    private OtherNode() {}

    /** Holds an instance's lock in the database, as a slow delivery does, while the work runs on another thread. */
    public static void holdLock(ProcessEngine engine, String instance, Runnable work) {
        engine.getManagementService().executeCommand(command -> {
            boolean unused = InboxSession.of(command).lockInstance(instance, LockTimeout.LONG);
            return CompletableFuture.runAsync(work).join();
        });
    }
}
