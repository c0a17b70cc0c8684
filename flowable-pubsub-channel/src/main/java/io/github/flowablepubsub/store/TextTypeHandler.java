package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.Reason;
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

    /** The length of the columns for an operator's reason and for the details of an action. */
    private static final int TEXT_LENGTH = 1000;

    private static final int USER_LENGTH = 255;

    @Override
    public void setNonNullParameter(PreparedStatement statement, int index, String text, JdbcType type)
            throws SQLException {
        statement.setString(index, storable(text, DatabaseEncoding.of(statement.getConnection())));
    }

    String storable(String text, DatabaseEncoding encoding) {
        return encoding.storable(text, TEXT_LENGTH);
    }

    /** Binds the name of a user. */
    public static final class ForUser extends TextTypeHandler {

        @Override
        String storable(String user, DatabaseEncoding encoding) {
            return encoding.storable(user, USER_LENGTH);
        }
    }

    /** Binds a message's error, and keeps the boundary before the part that may quote the body. */
    public static final class ForError extends TextTypeHandler {

        @Override
        String storable(String error, DatabaseEncoding encoding) {
            String stored = encoding.storable(error, DatabaseEncoding.ERROR_LENGTH);
            return stored.contains(Reason.MESSAGES)
                    ? stored
                    : encoding.storable(ErrorText.withAsciiSeparator(error), DatabaseEncoding.ERROR_LENGTH);
        }
    }
}
