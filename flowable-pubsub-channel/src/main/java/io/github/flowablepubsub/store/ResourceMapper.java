package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The statements for what is known about the Pub/Sub subscriptions and topics that this database has served. */
@Internal
public interface ResourceMapper {

    /**
     * A subscription or topic, by its full name.
     *
     * @param emulator whether it is an emulator's, whose names are unrelated to Google Cloud's
     * @param emulatorHost that emulator's address
     * @param database the {@link #database} that it belongs to; null if the next node may claim it
     * @param serverId that database's {@link #serverId}; null if it is unknown
     * @param serverVersion that database's {@link #serverVersion}; null if the server's id is unknown
     * @param project the project of the app that has claimed it; null if any app may use it
     * @param served whether a node has ever reached it in Google Cloud
     * @param retention for how many seconds a seek can replay the subscription's acked messages
     */
    record Row(
            String name,
            Boolean emulator,
            @Nullable String emulatorHost,
            @Nullable String database,
            @Nullable Long serverId,
            @Nullable Integer serverVersion,
            @Nullable String project,
            Boolean served,
            Long retention) {}

    /** Identifies this database, only by facts that a failover and an upgrade of the server keep. */
    String database();

    /** Returns the server's major version; null unless it is PostgreSQL, and lets this user read its id. */
    @Nullable
    Integer serverVersion();

    /** Identifies a PostgreSQL server together with its standbys. {@code pg_upgrade} changes it. */
    long serverId();

    List<Row> all();

    void add(Row row);

    /** Gives the resource to the row's emulator, database and project. A resource that any project may use stays so. */
    void claim(Row row);

    void setServed(String name, boolean emulator);

    void setRetention(String name, boolean emulator, long retention);
}
