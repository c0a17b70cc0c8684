package io.github.flowablepubsub.store;

import com.google.common.base.CharMatcher;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.support.Texts;
import java.nio.charset.Charset;
import java.nio.charset.CharsetEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.DbSqlSession;

/**
 * The characters that a database can store. Only PostgreSQL has one encoding for the whole database; elsewhere the
 * plugin's tables always take Unicode.
 *
 * @param name PostgreSQL's name of the encoding
 */
@Internal
public record DatabaseEncoding(String name) {

    private static final DatabaseEncoding UTF8 = new DatabaseEncoding("UTF8");

    /** The common legacy encodings. Of any other, only ASCII is used, which all of PostgreSQL's encodings contain. */
    private static final Map<String, Charset> CHARSETS = Map.of(
            "LATIN1", StandardCharsets.ISO_8859_1,
            "LATIN9", Charset.forName("ISO-8859-15"),
            "WIN1252", Charset.forName("windows-1252"));

    /** Returns the encoding of the database on which the current engine command runs. */
    public static DatabaseEncoding current() {
        return of(Context.getCommandContext()
                .getSession(DbSqlSession.class)
                .getSqlSession()
                .getConnection());
    }

    /**
     * Returns the encoding that PostgreSQL reported when the connection was opened, so it costs no statement. Uses
     * reflection, because the driver is not a dependency.
     */
    static DatabaseEncoding of(Connection connection) {
        try {
            Class<?> postgres = Class.forName("org.postgresql.PGConnection");
            Object name = connection.isWrapperFor(postgres)
                    ? postgres.getMethod("getParameterStatus", String.class)
                            .invoke(connection.unwrap(postgres), "server_encoding")
                    : null;
            return name == null ? UTF8 : new DatabaseEncoding(name.toString());
        } catch (ReflectiveOperationException | SQLException unknown) {
            return UTF8;
        }
    }

    boolean isUnicode() {
        return equals(UTF8);
    }

    /** Replaces each character that the database can't store. The text never gets longer. */
    public String storable(String text) {
        if (isUnicode()) {
            return Texts.storable(text);
        }
        CharsetEncoder encoder =
                CHARSETS.getOrDefault(name, StandardCharsets.US_ASCII).newEncoder();
        return CharMatcher.forPredicate(c -> c == 0 || !encoder.canEncode(c)).replaceFrom(text, '?');
    }
}
