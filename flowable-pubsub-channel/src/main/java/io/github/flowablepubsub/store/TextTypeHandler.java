package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ErrorText;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import org.apache.ibatis.type.JdbcType;
import org.apache.ibatis.type.StringTypeHandler;

/**
 * Binds a text that is meant for people, and replaces the characters that the database can't store. So a statement
 * never fails because of such a text. Do not use it for keys, which must stay distinct.
 */
@Internal
public class TextTypeHandler extends StringTypeHandler {

    @Override
    public void setNonNullParameter(PreparedStatement statement, int index, String text, JdbcType type)
            throws SQLException {
        statement.setString(index, storable(text, DatabaseEncoding.of(statement.getConnection())));
    }

    String storable(String text, DatabaseEncoding encoding) {
        return encoding.storable(text);
    }

    /** Binds a message's error, and keeps the boundary before the part that may quote the body. */
    public static final class ForError extends TextTypeHandler {

        @Override
        String storable(String error, DatabaseEncoding encoding) {
            return encoding.storable(encoding.isUnicode() ? error : ErrorText.withAsciiSeparator(error));
        }
    }
}
