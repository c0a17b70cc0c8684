package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.NewMessage;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.ibatis.executor.parameter.ParameterHandler;
import org.apache.ibatis.mapping.BoundSql;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.mapping.ParameterMapping;
import org.apache.ibatis.mapping.SqlCommandType;
import org.apache.ibatis.mapping.SqlSource;
import org.apache.ibatis.parsing.XNode;
import org.apache.ibatis.reflection.MetaObject;
import org.apache.ibatis.scripting.xmltags.XMLLanguageDriver;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.type.TypeHandler;
import org.jspecify.annotations.Nullable;

/**
 * A MyBatis language driver for statements with a collection parameter named {@code many}. An insert repeats its
 * {@code values} tuple for each element, whose properties must have the same types as in {@link NewMessage}, unless it is a
 * {@link KeyedMessage} or an audit entry. A query
 * repeats the placeholder {@code many} for each distinct element. This driver replaces {@code foreach}, which parses
 * all placeholders on each call and took half of the time spent on storing messages.
 */
@Internal
public final class ManyValues extends XMLLanguageDriver {

    private static final String MANY = "many";

    @Override
    public SqlSource createSqlSource(Configuration configuration, XNode script, @Nullable Class<?> parameterType) {
        Class<?> element = parameterType == KeyedMessage.class || parameterType == ActionMapper.NewEntry.class
                ? parameterType
                : NewMessage.class;
        BoundSql one = super.createSqlSource(configuration, script, element).getBoundSql(null);
        boolean insert = script.getName().equals("insert");
        String sql = one.getSql();
        int start = insert ? sql.indexOf("(", sql.indexOf("values")) : placeholderOfMany(one);
        int end = insert ? sql.length() : start + 1;
        return parameter -> new BoundSql(
                configuration,
                sql.substring(0, start)
                        + String.join(
                                ",", Collections.nCopies(many(parameter, insert).size(), sql.substring(start, end)))
                        + sql.substring(end),
                one.getParameterMappings(),
                parameter);
    }

    private static int placeholderOfMany(BoundSql statement) {
        int position = -1;
        for (ParameterMapping mapping : statement.getParameterMappings()) {
            position = statement.getSql().indexOf('?', position + 1);
            if (mapping.getProperty().equals(MANY)) {
                return position;
            }
        }
        throw new IllegalArgumentException("No parameter '" + MANY + "' in " + statement.getSql());
    }

    @Override
    public ParameterHandler createParameterHandler(MappedStatement statement, Object parameter, BoundSql sql) {
        boolean insert = statement.getSqlCommandType() == SqlCommandType.INSERT;
        return new ParameterHandler() {
            @Override
            public Object getParameterObject() {
                return parameter;
            }

            @Override
            public void setParameters(PreparedStatement prepared) throws SQLException {
                int index = 1;
                Collection<?> many = many(parameter, insert);
                for (Object row : insert ? many : List.of(parameter)) {
                    MetaObject values = statement.getConfiguration().newMetaObject(row);
                    for (ParameterMapping mapping : sql.getParameterMappings()) {
                        String name = mapping.getProperty();
                        for (Object each : name.equals(MANY) ? many : Collections.singleton(values.getValue(name))) {
                            set(prepared, index++, mapping, each);
                        }
                    }
                }
            }
        };
    }

    @SuppressWarnings("unchecked") // the mapping's type handler matches the property's type
    private static void set(PreparedStatement prepared, int index, ParameterMapping mapping, @Nullable Object value)
            throws SQLException {
        ((TypeHandler<Object>) mapping.getTypeHandler()).setParameter(prepared, index, value, mapping.getJdbcType());
    }

    private static Collection<?> many(Object parameter, boolean insert) {
        Collection<?> many = ((Map<?, ?>) parameter).get(MANY) instanceof Collection<?> given ? given : List.of();
        return insert || many instanceof Set ? many : new LinkedHashSet<>(many);
    }
}
