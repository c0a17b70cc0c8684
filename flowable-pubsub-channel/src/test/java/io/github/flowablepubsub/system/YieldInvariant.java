package io.github.flowablepubsub.system;

import io.github.flowablepubsub.testdb.Database;
import java.util.List;

/** Checks that a message yields only to an older one. No two messages can then yield to each other, nor can a longer ring. */
final class YieldInvariant {

    private static final String YIELDS_TO_NEWER =
            """
            select concat(i.MESSAGE_ID_, ' yields to ', o.MESSAGE_ID_)
            from FLW_PUBSUB_INBOX i join FLW_PUBSUB_INBOX o on o.ID_ = i.YIELDS_TO_
            where o.PUBLISHED_AT_ > i.PUBLISHED_AT_ or (o.PUBLISHED_AT_ = i.PUBLISHED_AT_ and o.ID_ >= i.ID_)""";

    private YieldInvariant() {}

    static List<Violation> check(Database database) {
        return database.strings(YIELDS_TO_NEWER).stream()
                .map(pair -> Violation.ofCluster("message " + pair + ", which is not older"))
                .toList();
    }
}
