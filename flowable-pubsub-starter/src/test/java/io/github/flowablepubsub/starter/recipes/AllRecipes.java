package io.github.flowablepubsub.starter.recipes;

import io.github.flowablepubsub.lab.Recipes;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.PubSubTopic;
import io.github.flowablepubsub.server.TestInbox;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.flowable.engine.HistoryService;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** An app that has the files of all recipes. "Test a recipe" in {@code docs/recipes.md} has a version for your app. */
@Tag("extended")
@SpringBootTest(
        classes = TestApp.App.class,
        webEnvironment = SpringBootTest.WebEnvironment.NONE,
        properties = {
            "flowable.cmmn.deploy-resources=false",
            // By default, a job that finds its instance locked would wait for ten seconds.
            "flowable.process.async.executor.default-async-job-acquire-wait-time=200ms"
        })
@PubSubTopic
@Import(FakeBilling.class)
@DirtiesContext // Other tests look for the threads of their own app.
abstract class AllRecipes {

    @Autowired
    PubSubServer pubSub;

    @Autowired
    TestInbox inbox;

    @Autowired
    RuntimeService runtime;

    @Autowired
    HistoryService history;

    @Autowired
    FakeBilling billing;

    /** Copies the files as "Combine recipes" in {@code docs/recipes.md} says. */
    @DynamicPropertySource
    static void copyFiles(DynamicPropertyRegistry properties) throws IOException {
        Path app = Files.createTempDirectory(Path.of("target"), "recipes");
        for (String folder : Recipes.folders()) {
            write(app, Recipes.models(folder));
            write(app, Recipes.eventsAndChannels(folder));
        }
        write(app, Map.of("payments.channel", Recipes.read("payments.channel")));
        String location = app.toUri().toString();
        properties.add("flowable.process-definition-location-prefix", () -> location);
        properties.add("flowable.eventregistry.resource-location", () -> location);
    }

    private static void write(Path folder, Map<String, String> files) throws IOException {
        for (Map.Entry<String, String> file : files.entrySet()) {
            Files.writeString(folder.resolve(file.getKey()), file.getValue());
        }
    }

    @BeforeEach
    void reset() {
        inbox.resetWithInstances();
        billing.clear();
    }
}
