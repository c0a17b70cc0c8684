package io.github.flowablepubsub.modelcheck;

import io.github.flowablepubsub.modelcheck.ModelFinding.Code;
import java.util.stream.Stream;

/** Reports the variables that one Pub/Sub message may overwrite before the token of another message has read them. */
record SharedVariableRules(Deployed deployed, Model model) {

    Stream<Problem> check() {
        return model.sharedVariables().stream()
                .filter(shared -> deployed.comesFromPubSub(shared.receiver(), model))
                .map(this::problem);
    }

    private Problem problem(SharedVariables shared) {
        String writers = shared.subProcess() == null
                ? "All messages of this non-interrupting event"
                : "All tokens of the parallel multi-instance sub-process " + shared.subProcess();
        String fix = shared.subProcess() == null
                ? "Copy each value to a local variable on the event's outgoing flow; see"
                        + " docs/recipes/non-interrupting-event.md."
                : "Declare a dataObject for each variable in the sub-process; see docs/recipes/parcels.md.";
        return model.origin()
                .problem(
                        Code.SHARED_VARIABLE,
                        shared.receiver().id(),
                        writers + " write the same " + (shared.names().size() == 1 ? "variable " : "variables ")
                                + String.join(", ", shared.names()) + ".",
                        "Step " + shared.reader() + " runs later, and may read another message's value.",
                        fix);
    }
}
