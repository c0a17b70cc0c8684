package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.mapping.ResultMap;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.defaults.DefaultSqlSessionFactory;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.engine.impl.persistence.entity.ExecutionEntityImpl;
import org.flowable.eventsubscription.service.impl.persistence.entity.EventSubscriptionEntityImpl;
import org.flowable.job.service.impl.persistence.entity.DeadLetterJobEntityImpl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the MyBatis mapper interfaces match their XML files, for each database type. */
class MappersTest {

    @ParameterizedTest
    @ValueSource(strings = {"h2", "postgres", "mysql"})
    void everyMapperMethodHasAnSqlStatementThatBypassesTheMyBatisCache(String database) {
        Configuration configuration = register(database);

        for (Class<?> mapper : configuration.getMapperRegistry().getMappers()) {
            for (Method method : mapper.getMethods()) {
                if (Modifier.isAbstract(method.getModifiers())) {
                    MappedStatement statement =
                            configuration.getMappedStatement(mapper.getName() + "." + method.getName());
                    assertThat(statement.isFlushCacheRequired())
                            .as("%s needs flushCache=\"true\"", statement.getId())
                            .isTrue();
                    assertThat(statement.getCache()).isNull();
                }
            }
        }
    }

    @Test
    void anUnknownDatabaseFailsStartUp() {
        assertThatThrownBy(() -> register("oracle"))
                .isInstanceOf(FlowableException.class)
                .hasMessageContaining("does not know the database type oracle, only h2, postgres, mysql");
    }

    private static Configuration register(String database) {
        Configuration configuration = new Configuration();
        configuration.setDatabaseId(database);
        configuration.getVariables().setProperty("prefix", "");
        for (String engines : List.of(
                DeadLetterJobEntityImpl.class.getName() + ".jobResultMap",
                ExecutionEntityImpl.class.getName() + ".executionResultMap",
                EventSubscriptionEntityImpl.class.getName() + ".eventSubscriptionResultMap")) {
            configuration.addResultMap(new ResultMap.Builder(configuration, engines, Object.class, List.of()).build());
        }
        InboxTransactions.registerMappers(new DefaultSqlSessionFactory(configuration));
        InboxTransactions.registerMappers(new DefaultSqlSessionFactory(configuration));
        return configuration;
    }
}
