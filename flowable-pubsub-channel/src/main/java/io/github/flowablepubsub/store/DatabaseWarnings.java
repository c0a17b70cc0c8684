package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the database settings with which the plugin runs, but loses something. */
@Internal
public final class DatabaseWarnings {

    private static final Logger log = LoggerFactory.getLogger(DatabaseWarnings.class);

    private DatabaseWarnings() {}

    /** Returns a warning for each such setting. A setting that can't be read gives none. */
    public static List<String> of(AbstractEngineConfiguration engine) {
        List<String> warnings = new ArrayList<>();
        try (Connection connection = engine.getDataSource().getConnection()) {
            DatabaseEncoding encoding = DatabaseEncoding.of(connection);
            if (!encoding.isUnicode()) {
                warnings.add("The database's encoding is " + encoding.name() + ". Error texts and the audit trail get a"
                        + " ? for each character that it may lack, and a message with such a character in a key or"
                        + " variable may fail. Use a database with the encoding UTF8: see docs/databases.md#encoding");
            }
        } catch (SQLException | RuntimeException e) {
            log.debug("Can't read the database's settings", e);
        }
        return warnings;
    }
}
