package io.github.flowablepubsub.inbox;

import java.util.List;

/**
 * A store hook and an archive hook, in the form that earlier releases took.
 *
 * @deprecated use {@code PubSubSettings.setStoreHooks} and {@code setArchiveHooks}
 */
@Deprecated
public record Hooks(StoreHook store, ArchiveHook archive) {

    /** Hooks that do nothing. */
    public static final Hooks NONE = new Hooks(StoreHook.NONE, ArchiveHook.NONE);

    /** Combines several store hooks and archive hooks into one of each, which calls them in list order. */
    public static Hooks of(List<StoreHook> store, List<ArchiveHook> archive) {
        StoreHook storeAll = (messages, connection) -> {
            for (StoreHook hook : store) {
                hook.storing(messages, connection);
            }
        };
        ArchiveHook archiveAll = (messages, connection) -> {
            for (ArchiveHook hook : archive) {
                hook.archive(messages, connection);
            }
        };
        return new Hooks(
                store.isEmpty() ? StoreHook.NONE : storeAll, archive.isEmpty() ? ArchiveHook.NONE : archiveAll);
    }
}
