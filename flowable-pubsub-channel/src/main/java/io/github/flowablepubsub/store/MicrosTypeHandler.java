package io.github.flowablepubsub.store;

import io.github.flowablepubsub.support.Micros;
import java.sql.CallableStatement;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import org.apache.ibatis.type.JdbcType;
import org.apache.ibatis.type.LongTypeHandler;
import org.apache.ibatis.type.TypeHandler;
import org.jspecify.annotations.Nullable;

/**
 * Maps timestamps to microseconds since 1970, so that drivers and session time zones can't shift them. Registered for
 * numeric columns only.
 */
final class MicrosTypeHandler implements TypeHandler<OffsetDateTime> {

    private static final LongTypeHandler MICROS = new LongTypeHandler();

    @Override
    public void setParameter(PreparedStatement statement, int index, @Nullable OffsetDateTime time, JdbcType type)
            throws SQLException {
        MICROS.setParameter(statement, index, time == null ? null : Micros.of(time), type);
    }

    @Override
    public @Nullable OffsetDateTime getResult(ResultSet result, String column) throws SQLException {
        return time(MICROS.getResult(result, column));
    }

    @Override
    public @Nullable OffsetDateTime getResult(ResultSet result, int column) throws SQLException {
        return time(MICROS.getResult(result, column));
    }

    @Override
    public @Nullable OffsetDateTime getResult(CallableStatement statement, int column) throws SQLException {
        return time(MICROS.getResult(statement, column));
    }

    private static @Nullable OffsetDateTime time(@Nullable Long micros) {
        return micros == null
                ? null
                : Instant.EPOCH.plus(micros, ChronoUnit.MICROS).atOffset(ZoneOffset.UTC);
    }
}
