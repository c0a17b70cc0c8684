package io.github.flowablepubsub.testdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Constructor;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * Runs a test class on MySQL with Connector/J wherever it asks for {@link TestDatabase#MARIADB}, whose dialect MySQL
 * shares.
 */
public final class OnMySql implements ExecutionCondition, InvocationInterceptor, BeforeAllCallback, AfterAllCallback {

    private static final AtomicBoolean ACTIVE = new AtomicBoolean();
    private static final AtomicBoolean USED = new AtomicBoolean();

    /**
     * Writes directly to the process's standard error, which the build shows. The build redirects {@code System.err} to
     * a file.
     */
    private static final PrintStream CONSOLE =
            new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);

    /** Returns the MySQL server's JDBC URL; empty unless a test class with this extension is running. */
    static Optional<String> url() {
        if (!ACTIVE.get()) {
            return Optional.empty();
        }
        USED.set(true);
        return Optional.of(MySqlServer.url());
    }

    /** Creates an empty database on MySQL, for a test that JUnit Jupiter does not run. */
    public static Database create() {
        boolean before = ACTIVE.getAndSet(true);
        try {
            return TestDatabase.MARIADB.create();
        } finally {
            ACTIVE.set(before);
        }
    }

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        if (MySqlServer.PROGRAM.isPresent()) {
            return ConditionEvaluationResult.enabled("MySQL is installed");
        }
        String reason = context.getDisplayName() + " is skipped: " + MySqlServer.MISSING;
        CONSOLE.println(reason);
        return ConditionEvaluationResult.disabled(reason);
    }

    /**
     * Selects MySQL during the test's constructor too, which runs before {@link #beforeAll} with JUnit's per-class
     * lifecycle.
     */
    @Override
    public <T> T interceptTestClassConstructor(
            Invocation<T> invocation, ReflectiveInvocationContext<Constructor<T>> constructor, ExtensionContext context)
            throws Throwable {
        boolean before = ACTIVE.getAndSet(true);
        try {
            return invocation.proceed();
        } finally {
            ACTIVE.set(before);
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        ACTIVE.set(true);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        ACTIVE.set(false);
        assertThat(USED.getAndSet(false)).as("created its database on MySQL").isTrue();
    }
}
