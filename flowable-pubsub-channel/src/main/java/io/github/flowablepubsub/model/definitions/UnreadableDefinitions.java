package io.github.flowablepubsub.model.definitions;

import com.google.common.collect.MapMaker;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.DefinitionMapper;
import io.github.flowablepubsub.store.StoredDefinition;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import io.github.flowablepubsub.support.Causes;
import io.github.flowablepubsub.support.Texts;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.engine.impl.persistence.deploy.DeploymentCache;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a definition that can't be read from affecting any other, and logs it once. This is the only class that catches
 * the failure to read a definition. A failure of the database or the JVM says nothing about the definition, and passes.
 * Thread safe.
 *
 * <p>Code that decides what a delivery does must not take an unreadable model for an empty one. It reads the model
 * through Flowable, so that the delivery fails and the message is kept.
 */
@Internal
public final class UnreadableDefinitions {

    private static final Logger log = LoggerFactory.getLogger(UnreadableDefinitions.class);

    /** Each attempt to load a process or case parses its whole deployment, and Flowable may log a stack trace. */
    private static final Duration LOAD_AGAIN_AFTER = Duration.ofMinutes(10);

    private static final int MAX_CAUSE = 300;

    /** The failures of each application's engines, by the MyBatis session factory that those engines share. */
    private static final Map<Object, Map<Id, Failure>> FAILURES =
            new MapMaker().weakKeys().makeMap();

    private record Id(Kind kind, String id) {}

    private record Failure(String text, long nanos) {}

    private UnreadableDefinitions() {}

    /** Runs a definition's parser. Returns empty if the definition can't be read, or has been deleted. */
    public static <T> Optional<T> read(AbstractEngineConfiguration engine, Kind kind, String id, Supplier<T> parser) {
        return attempt(parser, failure -> {
            StoredDefinition stored = DefinitionMapper.query(engine, mapper -> mapper.find(kind, id));
            if (stored == null) {
                failures(engine).remove(new Id(kind, id));
            } else {
                report(engine, kind, stored, failure);
            }
        });
    }

    /**
     * Like {@link #read}, for a model that Flowable loads into a cache. After a failure, the next attempt waits for some
     * minutes, unless Flowable has loaded the model meanwhile.
     */
    static <T> Optional<T> load(
            AbstractEngineConfiguration engine, Kind kind, String id, DeploymentCache<?> cache, Supplier<T> loader) {
        Id key = new Id(kind, id);
        Failure last = failures(engine).get(key);
        if (last != null && System.nanoTime() - last.nanos() < LOAD_AGAIN_AFTER.toNanos() && cache.get(id) == null) {
            return Optional.empty();
        }
        Optional<T> model = read(engine, kind, id, loader);
        if (last != null && model.isPresent()) {
            failures(engine).remove(key);
        }
        return model;
    }

    /** Runs a parser. If the file is at fault, passes the failure to the handler and returns empty. */
    public static <T> Optional<T> attempt(Supplier<T> parser, Consumer<Throwable> unreadable) {
        try {
            return Optional.of(parser.get());
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            if (DatabaseFailures.isDatabasesFault(e)) {
                throw e;
            }
            unreadable.accept(e);
            return Optional.empty();
        }
    }

    /** Records that a definition can't be read, and logs that unless it is already known. */
    public static void report(
            AbstractEngineConfiguration engine, Kind kind, StoredDefinition definition, Throwable failure) {
        String text = "Version %s of the %s %s%s can't be read from %s in deployment %s: %s"
                .formatted(
                        definition.version(),
                        kind.name().toLowerCase(Locale.ROOT),
                        Texts.printable(definition.key()),
                        Texts.inTenant(definition.tenantId()),
                        Texts.printable(definition.resource()),
                        definition.deploymentId(),
                        cause(failure));
        if (failures(engine).put(new Id(kind, definition.id()), new Failure(text, System.nanoTime())) == null) {
            log.warn("{}. {}, see docs/troubleshooting.md#unreadable-definitions", text, consequence(kind));
            log.debug("Failure while a definition was read", failure);
        }
    }

    private static String consequence(Kind kind) {
        return switch (kind) {
            case PROCESS, CASE ->
                "The cause may be in another file of that deployment. The instances of this version can't continue."
                        + " Their jobs and waits are still monitored";
            case EVENT ->
                "If this is the latest version, its messages can't be delivered or sent. Deploy the event again";
            case CHANNEL -> "If this is the latest version, the channel can't be used. Deploy the channel again";
        };
    }

    /** Returns the first line of the root cause. A parser's further lines may quote the file, and its credentials. */
    public static String cause(Throwable failure) {
        Throwable root = Causes.root(failure);
        String line = String.valueOf(root.getMessage()).lines().findFirst().orElse("");
        return root.getClass().getSimpleName() + ": " + Texts.storable(line, MAX_CAUSE);
    }

    /** Says why a definition has no model after an attempt to read it; empty if there is no such definition. */
    public static Optional<String> problem(AbstractEngineConfiguration engine, Kind kind, String id) {
        return Optional.ofNullable(failures(engine).get(new Id(kind, id))).map(Failure::text);
    }

    private static Map<Id, Failure> failures(AbstractEngineConfiguration engine) {
        return FAILURES.computeIfAbsent(engine.getSqlSessionFactory(), any -> new ConcurrentHashMap<>());
    }
}
