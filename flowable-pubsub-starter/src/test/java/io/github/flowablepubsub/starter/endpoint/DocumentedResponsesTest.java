package io.github.flowablepubsub.starter.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.operations.Diagnosis;
import io.github.flowablepubsub.operations.Timeline;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Keeps the tables of response fields in {@code docs/http-api.md} in step with the records behind the responses. */
class DocumentedResponsesTest {

    private static final Pattern NAME = Pattern.compile("`(\\w+)`");

    static Stream<Arguments> tables() {
        return Stream.of(
                arguments("list", List.of(InboxViews.Page.class)),
                arguments("message", List.of(InboxViews.Message.class)),
                arguments("details", List.of(MessageResource.Details.class, MessageResource.Content.class)),
                arguments("diagnosis", List.of(Diagnosis.class)),
                arguments("group", List.of(InboxViews.Group.class)),
                arguments("bulk", List.of(InboxViews.Bulk.class)),
                arguments("timeline", List.of(Timeline.class)),
                arguments("instance", List.of(Timeline.Instance.class)),
                arguments("wait", List.of(WaitingInstance.class)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("tables")
    void aTableListsExactlyTheFieldsOfItsResponse(String table, List<Class<?>> records) {
        List<String> fields = records.stream()
                .flatMap(type -> Stream.of(type.getRecordComponents()))
                .map(RecordComponent::getName)
                .toList();

        assertThat(namesInTable("<!-- fields: " + table + " -->")).containsExactlyInAnyOrderElementsOf(fields);
    }

    @Test
    void eachKindOfTimelineEntryIsListed() {
        List<String> kinds = Stream.of(Timeline.Entry.class.getPermittedSubclasses())
                .map(kind -> kind.getSimpleName().toUpperCase(Locale.ROOT))
                .toList();

        assertThat(namesInTable("<!-- kinds: entry -->")).containsExactlyInAnyOrderElementsOf(kinds);
    }

    /** Returns the names in the first column of the table below a marker. */
    private static List<String> namesInTable(String marker) {
        return Manual.read("docs/http-api.md")
                .lines()
                .dropWhile(line -> !line.equals(marker))
                .skip(3) // the marker and the table's head
                .takeWhile(line -> line.startsWith("|"))
                .flatMap(row ->
                        NAME.matcher(row.substring(0, row.indexOf('|', 1))).results())
                .map(name -> name.group(1))
                .toList();
    }
}
