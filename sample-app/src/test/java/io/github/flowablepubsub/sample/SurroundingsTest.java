package io.github.flowablepubsub.sample;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.context.ConfigurableApplicationContext;

@Tag("extended")
class SurroundingsTest {

    @Test
    void theFirstRunOnAPersistentDatabaseHasTheOrderIdsOfTheReadme(@TempDir Path folder) {
        try (ConfigurableApplicationContext app = SampleApplication.builder()
                .initializers((ConfigurableApplicationContext context) -> context.addBeanFactoryPostProcessor(
                        beans -> ((BeanDefinitionRegistry) beans).removeBeanDefinition("storyRunner")))
                .run("--spring.datasource.url=jdbc:h2:file:" + folder.resolve("sample"))) {
            Surroundings surroundings = app.getBean(Surroundings.class);
            assertThat(surroundings.orderPrefix()).isEqualTo("A-");

            app.getBean(Orders.class).start("A-1001", 1);

            assertThat(surroundings.orderPrefix()).as("of a later run").isNotEqualTo("A-");
        }
    }
}
