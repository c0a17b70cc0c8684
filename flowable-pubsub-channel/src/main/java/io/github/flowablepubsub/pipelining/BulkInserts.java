package io.github.flowablepubsub.pipelining;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.ibatis.exceptions.PersistenceException;
import org.apache.ibatis.mapping.BoundSql;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.mapping.ParameterMapping;
import org.apache.ibatis.reflection.MetaObject;
import org.apache.ibatis.reflection.property.PropertyTokenizer;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the SQL of Flowable's inserts of several rows. MyBatis parses each row's placeholders anew for each insert,
 * which takes a sixth of a delivery's time in Java. Thread safe.
 */
final class BulkInserts {

    private static final int MAX_PARAMETERS = 50_000;

    private record Shape(MappedStatement statement, Class<?> type, int rows) {}

    private record Source(int row, String property) {}

    private record Template(BoundSql sql, List<Source> sources) {}

    private final Cache<Shape, Optional<Template>> templates = CacheBuilder.newBuilder()
            .maximumWeight(MAX_PARAMETERS)
            .weigher((Shape shape, Optional<Template> template) ->
                    template.map(known -> known.sources().size()).orElse(1))
            .build();

    /** Binds any statement, and uses a template if the statement has one. */
    BoundStatement bind(MappedStatement mapped, @Nullable Object parameter) {
        if (parameter instanceof Map<?, ?> named
                && mapped.getId().contains(".bulkInsert")
                && named.containsKey("list")
                && named.get("list") instanceof List<?> rows) {
            Shape shape = new Shape(mapped, rows.get(0).getClass(), rows.size());
            Optional<Template> template =
                    templates.asMap().computeIfAbsent(shape, any -> templateOf(mapped, named, rows));
            if (template.isPresent()) {
                return fill(mapped, template.get(), rows);
            }
        }
        return BoundStatement.of(mapped, mapped.getBoundSql(parameter));
    }

    private static BoundStatement fill(MappedStatement mapped, Template template, List<?> rows) {
        List<MetaObject> properties =
                rows.stream().map(mapped.getConfiguration()::newMetaObject).toList();
        List<@Nullable Object> values = new ArrayList<>(template.sources().size());
        template.sources()
                .forEach(source -> values.add(properties.get(source.row()).getValue(source.property())));
        return new BoundStatement(mapped, template.sql(), values);
    }

    /** Returns none unless the text depends only on the number of rows, and each value is a property of a row. */
    @SuppressWarnings("ReferenceEquality")
    private static Optional<Template> templateOf(MappedStatement mapped, Object parameter, List<?> rows) {
        BoundSql sql = mapped.getBoundSql(parameter);
        if (!sql.getSql().equals(textForBlankRows(mapped, rows.size()))) {
            return Optional.empty();
        }
        List<Source> sources = new ArrayList<>();
        for (ParameterMapping mapping : sql.getParameterMappings()) {
            PropertyTokenizer path = new PropertyTokenizer(mapping.getProperty());
            Object owner = sql.getAdditionalParameter(path.getIndexedName());
            int row = IntStream.range(0, rows.size())
                    .filter(i -> rows.get(i) == owner)
                    .findFirst()
                    .orElse(-1);
            if (row < 0 || !path.hasNext()) {
                return Optional.empty();
            }
            sources.add(new Source(row, path.getChildren()));
        }
        // A copy, because the original refers to the rows.
        return Optional.of(new Template(
                new BoundSql(mapped.getConfiguration(), sql.getSql(), sql.getParameterMappings(), null), sources));
    }

    /** Returns null if the statement asks a row for a property, as in a condition. */
    private static @Nullable String textForBlankRows(MappedStatement mapped, int rows) {
        try {
            return mapped.getBoundSql(Map.of("list", Collections.nCopies(rows, new Object())))
                    .getSql();
        } catch (PersistenceException asksForProperty) {
            return null;
        }
    }
}
