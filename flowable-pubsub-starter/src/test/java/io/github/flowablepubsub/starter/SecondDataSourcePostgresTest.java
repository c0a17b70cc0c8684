package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class SecondDataSourcePostgresTest extends SecondDataSourceContract {
    SecondDataSourcePostgresTest() {
        super(TestDatabase.POSTGRES);
    }
}
