package io.github.flowablepubsub.lab;

import org.flowable.engine.ProcessEngine;
import org.flowable.engine.RuntimeService;

/** Cleans up between tests that share an engine. */
public final class Instances {
    private Instances() {}

    /** Deletes all running process instances. A called instance is deleted with its caller. */
    public static void deleteAll(ProcessEngine engine) {
        RuntimeService runtime = engine.getRuntimeService();
        runtime.createProcessInstanceQuery()
                .excludeSubprocesses(true)
                .list()
                .forEach(instance -> runtime.deleteProcessInstance(instance.getId(), "test"));
    }
}
