package io.github.flowablepubsub.lab;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import org.slf4j.LoggerFactory;

/** Captures the log of the plugin and the Pub/Sub client. */
public final class LogLines implements AutoCloseable {

    private record Line(String text, String exception) {}

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.github.flowablepubsub");
    private final List<Line> lines = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            IThrowableProxy thrown = event.getThrowableProxy();
            String exception = thrown == null ? "" : String.valueOf(thrown.getMessage());
            lines.add(new Line(event.getLevel() + " " + event.getFormattedMessage(), exception));
        }
    };

    private final java.util.logging.Logger client = java.util.logging.Logger.getLogger("com.google.cloud.pubsub");
    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord entry) {
            lines.add(new Line(entry.getLevel() + " " + entry.getMessage(), Objects.toString(entry.getThrown(), "")));
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    /** Starts capturing. */
    public LogLines() {
        client.addHandler(handler);
        appender.setContext(logger.getLoggerContext());
        appender.start();
        logger.addAppender(appender);
    }

    /** Returns the captured lines, each prefixed with its level. */
    public List<String> all() {
        return lines.stream().map(Line::text).toList();
    }

    /**
     * Returns the lines whose text or exception contains a name. Use it to count lines, because the nodes and clients of
     * other tests in this JVM may log too.
     */
    public List<String> about(String name) {
        return lines.stream()
                .filter(line -> line.text().contains(name) || line.exception().contains(name))
                .map(Line::text)
                .toList();
    }

    @Override
    public void close() {
        logger.detachAppender(appender);
        client.removeHandler(handler);
    }
}
