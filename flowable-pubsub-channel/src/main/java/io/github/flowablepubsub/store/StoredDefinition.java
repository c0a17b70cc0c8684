package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;

/**
 * One version of a deployed process, case, event or channel, without its model.
 *
 * @param tenantId empty if the definition has no tenant
 * @param resource the file's name in the deployment, which may be a path
 * @param direction {@code inbound} or {@code outbound} for a channel, and otherwise empty
 * @param implementation the {@code type} in a channel's file, and otherwise empty
 */
@Internal
public record StoredDefinition(
        String id,
        String key,
        String tenantId,
        int version,
        String deploymentId,
        String resource,
        String direction,
        String implementation) {

    /** The kinds of definitions, each with its table. */
    public enum Kind {
        PROCESS("ACT_RE_PROCDEF"),
        CASE("ACT_CMMN_CASEDEF"),
        EVENT("FLW_EVENT_DEFINITION"),
        CHANNEL("FLW_CHANNEL_DEFINITION");

        public final String table;

        Kind(String table) {
            this.table = table;
        }
    }
}
