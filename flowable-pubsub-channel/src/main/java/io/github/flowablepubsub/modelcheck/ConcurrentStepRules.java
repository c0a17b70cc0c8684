package io.github.flowablepubsub.modelcheck;

import io.github.flowablepubsub.modelcheck.ModelFinding.Code;
import io.github.flowablepubsub.modelcheck.ModelFinding.Severity;
import java.util.stream.Stream;

/** Reports the steps that may run twice if several Pub/Sub messages for one instance arrive together. */
record ConcurrentStepRules(Deployed deployed, Model model) {

    Stream<Problem> check() {
        return model.concurrentSteps().stream()
                .filter(step -> deployed.comesFromPubSub(step.after(), model))
                .map(this::hint);
    }

    private Problem hint(ConcurrentStep step) {
        return model.origin()
                .problem(
                        Severity.HINT,
                        Code.INEFFECTIVE_SETTING,
                        step.id(),
                        "The step is asynchronous but not exclusive, and follows a wait in the parallel multi-instance"
                                + " sub-process " + step.subProcess() + ".",
                        "If messages arrive together, their jobs can conflict, and the step may run twice for one message.",
                        "Remove flowable:exclusive=\"false\", or tick Exclusive in the Modeler.");
    }
}
