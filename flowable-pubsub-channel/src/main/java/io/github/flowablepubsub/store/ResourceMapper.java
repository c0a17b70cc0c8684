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
     * @param database the {@link #database} that it belongs to; null if the next node may claim it
     * @param project the project of the app that has claimed it; null if any app may use it
     * @param retention for how many seconds a seek can replay the subscription's acked messages
     */
    record Row(String name, Boolean emulator, @Nullable String database, @Nullable String project, Long retention) {}

    /** Identifies this database, only by facts that a failover and an upgrade of the server keep. */
    String database();

    List<Row> all();

    void add(Row row);

    /** Gives the resource to the row's database and project. A resource that any project may use stays so. */
    void claim(Row row);

    void setRetention(String name, boolean emulator, long retention);
}
