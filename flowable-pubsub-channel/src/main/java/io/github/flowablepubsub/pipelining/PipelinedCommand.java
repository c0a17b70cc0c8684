package io.github.flowablepubsub.pipelining;

import io.github.flowablepubsub.Internal;

/** An engine command whose statements may be pipelined. */
@Internal
public interface PipelinedCommand {

    boolean isPipelined();
}
