package io.github.flowablepubsub.store;

import static java.util.Map.entry;

import com.google.common.base.CharMatcher;
import com.google.common.base.Utf8;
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

    /** Java's names of PostgreSQL's encodings. Of any other encoding only ASCII is used, which all of them contain. */
    private static final Map<String, String> CHARSETS = Map.ofEntries(
            entry("LATIN1", "ISO-8859-1"),
            entry("LATIN2", "ISO-8859-2"),
            entry("LATIN3", "ISO-8859-3"),
            entry("LATIN4", "ISO-8859-4"),
            entry("LATIN5", "ISO-8859-9"),
            entry("LATIN7", "ISO-8859-13"),
            entry("LATIN9", "ISO-8859-15"),
            entry("LATIN10", "ISO-8859-16"),
            entry("ISO_8859_5", "ISO-8859-5"),
            entry("ISO_8859_6", "ISO-8859-6"),
            entry("ISO_8859_7", "ISO-8859-7"),
            entry("ISO_8859_8", "ISO-8859-8"),
            entry("KOI8R", "KOI8-R"),
            entry("KOI8U", "KOI8-U"),
            entry("WIN866", "IBM866"),
            entry("WIN874", "x-windows-874"),
            entry("WIN1250", "windows-1250"),
            entry("WIN1251", "windows-1251"),
            entry("WIN1252", "windows-1252"),
            entry("WIN1253", "windows-1253"),
            entry("WIN1254", "windows-1254"),
            entry("WIN1255", "windows-1255"),
            entry("WIN1256", "windows-1256"),
            entry("WIN1257", "windows-1257"),
            entry("WIN1258", "windows-1258"),
            entry("EUC_CN", "GB2312"),
            entry("EUC_JP", "EUC-JP"),
            entry("EUC_KR", "EUC-KR"));

    /** The characters of Java's EUC-JP that PostgreSQL refuses, or returns as other characters. */
    private static final CharMatcher NOT_IN_EUC_JP =
            CharMatcher.anyOf("\u00A2\u00A3\u00A5\u00A6\u00AC\u2014\u2016\u203E\u2212\u301C");

    /** The length of the columns for errors, both the plugin's and Flowable's. */
    public static final int ERROR_LENGTH = 4000;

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

    /**
     * Replaces each character that the database can't store. The text never gets longer.
     *
     * @param columnLength matters for {@code SQL_ASCII}, which stores any character, but counts lengths in bytes
     */
    public String storable(String text, int columnLength) {
        String unicode = Texts.storable(text);
        if (isUnicode() || (name.equals("SQL_ASCII") && Utf8.encodedLength(unicode) <= columnLength)) {
            return unicode;
        }
        return lacking().replaceFrom(text, '?');
    }

    private CharMatcher lacking() {
        String charset = CHARSETS.get(name);
        CharsetEncoder encoder = charset != null && Charset.isSupported(charset)
                ? Charset.forName(charset).newEncoder()
                : StandardCharsets.US_ASCII.newEncoder();
        CharMatcher lacking = CharMatcher.forPredicate(c -> c == 0 || !encoder.canEncode(c));
        return name.equals("EUC_JP") ? lacking.or(NOT_IN_EUC_JP) : lacking;
    }
}
