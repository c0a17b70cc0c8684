package io.github.flowablepubsub.store;

import io.github.flowablepubsub.operations.InboxQueryContract;
import io.github.flowablepubsub.operations.OperatorRowContract;
import io.github.flowablepubsub.subscriber.WatermarkContract;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests the inbox's SQL statements on a database with non-default settings. There is one subclass for each database
 * product.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class InboxContract
        implements ColumnContract,
                StoreContract,
                DedupContract,
                LaneContract,
                DueContract,
                WakeUpContract,
                RetentionContract,
                StateContract,
                WatermarkContract,
                InboxQueryContract,
                OperatorRowContract {

    private final TestDatabase kind;
    private @Nullable InboxFixture fixture;

    InboxContract(TestDatabase kind) {
        this.kind = kind;
    }

    @BeforeAll
    void start() {
        fixture = new InboxFixture(kind);
    }

    @AfterAll
    void stop() {
        fixture().close();
    }

    @Override
    public InboxFixture fixture() {
        return Objects.requireNonNull(fixture);
    }
}
