package io.github.flowablepubsub.starter.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.operations.FailedJob;
import io.github.flowablepubsub.operations.Timeline;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class InstanceResourceTest {

    @Test
    void withoutShowPayloadAFailedJobShowsItsExceptionClassButNotItsErrorText() {
        FailedJob job = new FailedJob(
                "7",
                FailedJob.State.DEAD_LETTERED,
                "1",
                "bill",
                "Bill it",
                null,
                "java.lang.NumberFormatException",
                "Wrapper of DE89",
                "For input string: DE89 3704",
                "at imitated.DE89(3704)");
        Timeline timeline = new Timeline(
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                true,
                List.of(job),
                false,
                List.of(),
                List.of(),
                Map.of(),
                List.of());

        assertThat(Responses.fields(new InstanceResource(null, false).shown(timeline))
                        .toString())
                .contains("java.lang.NumberFormatException", "show-payload", "job 7")
                .doesNotContain("DE89");
        assertThat(new InstanceResource(null, true).shown(timeline)).isEqualTo(timeline);
    }
}
