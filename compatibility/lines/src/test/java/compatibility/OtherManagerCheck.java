package compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Runs the app with a transaction manager that serves another database than the engine's. The plugin then calls
 * Spring's transaction classes, which it was compiled against in a later version. Runs only when Maven selects it.
 */
class OtherManagerCheck extends AppTest {

    static class OtherManager {
        @Bean
        PlatformTransactionManager transactionManager() {
            return new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:other;DB_CLOSE_DELAY=-1"));
        }
    }

    @Override
    Stream<String> arguments() {
        return Stream.of(
                "--spring.datasource.url=jdbc:h2:mem:engine;DB_CLOSE_DELAY=-1;OPTIMIZE_REUSE_RESULTS=FALSE",
                "--spring.main.sources=" + OtherManager.class.getName());
    }

    @Test
    void theEnginesWritesCommitOrRollBackWithTheAppsTransaction() {
        var transaction = new TransactionTemplate(app.getBean(PlatformTransactionManager.class));

        transaction.executeWithoutResult(status -> startOrder("committed"));
        transaction.executeWithoutResult(status -> {
            startOrder("rolled-back");
            status.setRollbackOnly();
        });

        assertEquals(1, instances("committed"));
        assertEquals(0, instances("rolled-back"));
    }
}
