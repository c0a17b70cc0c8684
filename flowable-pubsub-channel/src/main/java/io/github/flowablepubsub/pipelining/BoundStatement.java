package io.github.flowablepubsub.pipelining;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.apache.ibatis.executor.keygen.NoKeyGenerator;
import org.apache.ibatis.mapping.BoundSql;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.mapping.ParameterMapping;
import org.apache.ibatis.mapping.StatementType;
import org.apache.ibatis.reflection.MetaObject;
import org.apache.ibatis.scripting.xmltags.XMLLanguageDriver;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.type.JdbcType;
import org.apache.ibatis.type.TypeHandler;
import org.jspecify.annotations.Nullable;

/**
 * A statement with the values that its parameters have now. They are read at once, because Flowable raises an entity's
 * revision right after its write.
 */
record BoundStatement(MappedStatement mapped, BoundSql sql, List<@Nullable Object> values) {

    /** Returns whether the statement needs nothing but its text and values. One whose logger is on runs alone, too. */
    static boolean canJoinOthers(MappedStatement mapped) {
        return mapped.getStatementType() == StatementType.PREPARED
                && mapped.getLang().getClass() == XMLLanguageDriver.class
                && mapped.getKeyGenerator() instanceof NoKeyGenerator
                && mapped.getTimeout() == null
                && !mapped.getStatementLog().isDebugEnabled();
    }

    static BoundStatement of(MappedStatement mapped, BoundSql sql) {
        Configuration configuration = mapped.getConfiguration();
        Object parameter = sql.getParameterObject();
        boolean scalar =
                parameter == null || configuration.getTypeHandlerRegistry().hasTypeHandler(parameter.getClass());
        MetaObject properties = scalar ? null : configuration.newMetaObject(parameter);
        List<@Nullable Object> values =
                new ArrayList<>(sql.getParameterMappings().size());
        for (ParameterMapping mapping : sql.getParameterMappings()) {
            String name = mapping.getProperty();
            if (sql.hasAdditionalParameter(name)) {
                values.add(sql.getAdditionalParameter(name));
            } else {
                values.add(properties == null ? parameter : properties.getValue(name));
            }
        }
        return new BoundStatement(mapped, sql, values);
    }

    String text() {
        return sql.getSql();
    }

    boolean isSameAs(BoundStatement other) {
        return mapped.equals(other.mapped) && values.equals(other.values) && text().equals(other.text());
    }

    /** Returns about how many bytes the driver holds for the values until the batch is sent. */
    long size() {
        long size = 0;
        for (Object value : values) {
            size += value instanceof byte[] bytes ? bytes.length : value instanceof String text ? text.length() : 0;
        }
        return size;
    }

    /** Sets the values, behind the given number of parameters of other statements. */
    @SuppressWarnings("unchecked") // the mapping's type handler matches the property's type
    void setOn(PreparedStatement statement, int offset) throws SQLException {
        for (int i = 0; i < values.size(); i++) {
            ParameterMapping mapping = sql.getParameterMappings().get(i);
            Object value = values.get(i);
            JdbcType type = value == null && mapping.getJdbcType() == null
                    ? mapped.getConfiguration().getJdbcTypeForNull()
                    : mapping.getJdbcType();
            ((TypeHandler<Object>) mapping.getTypeHandler()).setParameter(statement, offset + i + 1, value, type);
        }
    }
}
