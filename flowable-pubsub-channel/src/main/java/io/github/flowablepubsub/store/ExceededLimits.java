package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.pipelining.Pipeline;
import io.github.flowablepubsub.support.Causes;
import java.sql.SQLTimeoutException;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.flowable.common.engine.impl.db.DbSqlSession;

/**
 * Recognizes the infrastructure failures that the application's code can cause for one message, by asking for too much
 * time or memory. They would recur on every attempt.
 */
@Internal
public final class ExceededLimits {

    /** A statement timeout, and PostgreSQL's {@code temp_file_limit}. */
    private static final Set<String> STATES = Set.of("57014", "53400");

    /** The statement timeouts of MariaDB and MySQL, and their sort buffer. */
    private static final Set<Integer> MYSQL_CODES = Set.of(1969, 3024, 1038);

    /** What the JVM lacks for all messages alike. */
    private static final Pattern OF_THE_NODE = Pattern.compile("Metaspace|class space|native thread");

    /** The classes through which the application, too, can run a statement in the engine's session. */
    private static final Pattern QUERY = Pattern.compile(
            "org\\.apache\\.ibatis\\.binding\\.MapperProxy|org\\.flowable\\..*\\.Abstract(Native)?Query");

    private static final Pattern BETWEEN = Pattern.compile("org\\.flowable\\..*|.*\\.\\$Proxy\\d+");

    private static final String PLUGIN = Internal.class.getPackageName() + ".";

    private ExceededLimits() {}

    /** Returns whether a failure of the application's code has exhausted the heap, or a limit of its own statement. */
    public static boolean byApplication(Throwable failure) {
        if (DatabaseFailures.isLockTimeout(failure) || DatabaseFailures.cannotConnect(failure)) {
            return false;
        }
        return Causes.chain(failure).stream()
                .anyMatch(link -> link instanceof OutOfMemoryError
                        ? !OF_THE_NODE
                                .matcher(String.valueOf(link.getMessage()))
                                .find()
                        : isStatementLimit(link) && isApplicationsStatement(link));
    }

    private static boolean isStatementLimit(Throwable link) {
        return link instanceof SQLTimeoutException
                || STATES.contains(FailureRule.sqlState(link))
                || MYSQL_CODES.contains(FailureRule.errorCode(link));
    }

    /** Flowable and the plugin run statements amid the steps, so only the stack shows whose statement has failed. */
    private static boolean isApplicationsStatement(Throwable link) {
        List<String> innermostFirst = Stream.of(link.getStackTrace())
                .map(StackTraceElement::getClassName)
                .toList();
        for (int i = innermostFirst.size() - 1; i >= 0; i--) {
            if (QUERY.matcher(innermostFirst.get(i)).matches()) {
                return innermostFirst.stream()
                        .skip(i + 1L)
                        .dropWhile(BETWEEN.asMatchPredicate())
                        .limit(1)
                        .noneMatch(caller -> caller.startsWith(PLUGIN));
            }
        }
        return !innermostFirst.contains(DbSqlSession.class.getName()) && !innermostFirst.contains(Pipeline.FLUSH_CLASS);
    }
}
