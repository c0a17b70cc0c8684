package io.github.flowablepubsub.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the advice for Pub/Sub errors. The status descriptions are excerpts of Google's error texts. */
class AdviceTest {

    private static List<String> forBothDirections(Status status) {
        return List.of(Advice.forPublish(status), Advice.forPull(status));
    }

    @Test
    void missingScopesAreNotReportedAsAMissingRole() {
        Status status = Status.PERMISSION_DENIED.withDescription("Request had insufficient authentication scopes.");

        assertThat(forBothDirections(status)).allSatisfy(advice -> assertThat(advice)
                .contains("https://www.googleapis.com/auth/pubsub")
                .doesNotContain("roles/"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "due a message storage policy on the topic that would require the messages to be forwarded",
                "The topic's message storage policy requires enforcement in transit"
            })
    void anErrorAboutTheTopicsStoragePolicyGetsTheAdviceToConfigureAnEndpoint(String description) {
        assertThat(forBothDirections(Status.FAILED_PRECONDITION.withDescription(description)))
                .allSatisfy(advice -> assertThat(advice).contains("connection.endpoint"));
    }

    /** These statuses have several causes, such as a disabled API or encryption key, which only their text names. */
    @ParameterizedTest
    @EnumSource(names = {"PERMISSION_DENIED", "FAILED_PRECONDITION", "INVALID_ARGUMENT"})
    void theAdviceForAnAmbiguousRefusalIsWordedAsAGuess(Status.Code code) {
        assertThat(forBothDirections(code.toStatus()))
                .allSatisfy(advice -> assertThat(advice).startsWith("if this error names no other cause, "));
    }

    @Test
    void aLinkageErrorIsNotReportedAsAnOutage() {
        assertThat(forBothDirections(Status.INTERNAL.withCause(new NoSuchMethodError("buildKeepingLast"))))
                .allSatisfy(advice -> assertThat(advice).contains("libraries-bom"));
    }

    @Test
    void anErrorWithoutARecognizedDescriptionGetsTheGeneralAdviceForItsStatusCode() {
        assertThat(forBothDirections(Status.PERMISSION_DENIED.withDescription("User not authorized")))
                .allSatisfy(advice -> assertThat(advice).contains("roles/pubsub."));
        assertThat(Advice.forPull(Status.FAILED_PRECONDITION)).contains("pull subscription");
    }
}
