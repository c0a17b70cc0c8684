package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.lab.CopyRuleContract;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Shop;
import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class CopyRulePostgresTest extends CopyRuleContract {

    private final Lab lab = Lab.start(TestDatabase.POSTGRES);

    @Override
    protected Shop.App app() {
        return new Shop.App(lab.node.engine, lab.node.pubsub.inbox(), lab.server);
    }

    @AfterAll
    void stop() {
        lab.close();
    }
}
