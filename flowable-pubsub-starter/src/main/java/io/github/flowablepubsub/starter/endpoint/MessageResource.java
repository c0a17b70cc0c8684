package io.github.flowablepubsub.starter.endpoint;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.InboxContent;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.InboxMessage.Seen;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Subscription;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.operations.Diagnosis;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.support.StackFrames;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Serves the endpoint's routes for a single message: showing its details, suggesting receivers with a similar
 * correlation key, editing it, and entering a message manually.
 */
record MessageResource(PubSubInboxService service, InboxViews views) {

    private static final InboxContent EMPTY = InboxContent.of(new byte[0], Map.of());

    /**
     * What the details of a message add to its fields.
     *
     * @param deliveredCopies the rows of the delivered messages that this one may be a copy of
     */
    record Details(
            List<String> explanation,
            @Nullable Diagnosis diagnosis,
            List<Long> deliveredCopies,
            @Nullable List<Candidate> candidates,
            boolean cleared,
            @Nullable Content original,
            @Nullable LastError lastError) {}

    /**
     * A message's last error, split into a summary, details and stack frames.
     *
     * @param details the part that may quote the message body; null if there are no details, or they are hidden
     * @param frames where the failure was thrown, one frame per line; null if unknown
     */
    record LastError(String summary, @Nullable String details, boolean detailsHidden, @Nullable String frames) {}

    record Candidate(
            @Nullable String receiver,
            @Nullable String instance,
            @Nullable String businessKey,
            @Nullable String activity,
            @Nullable String activityName,
            @Nullable Instant since,
            boolean nonInterrupting) {
        static Candidate of(Subscription each) {
            return new Candidate(
                    each.execution(),
                    each.instance(),
                    each.businessKey(),
                    each.activity(),
                    each.activityName(),
                    each.since(),
                    each.nonInterrupting());
        }
    }

    /**
     * The waiting instances whose correlation key resembles a message's key, suggested as possible receivers.
     *
     * @param own the instances with exactly the message's key; if there are any, {@code instances} is empty
     * @param key the message's correlation key, including any surrounding whitespace; null if the message has no key
     */
    record Similar(List<WaitingInstance> instances, List<Timeline.Instance> own, @Nullable String key) {}

    record Content(String attributes, String payload, boolean payloadIsBase64) {
        static Content of(InboxContent content) {
            String text = content.text();
            return new Content(
                    content.attributes(),
                    text == null ? Base64.getEncoder().encodeToString(content.body()) : text,
                    text == null);
        }
    }

    /**
     * The new body and attributes in a request to edit a message. If either is null, the message keeps its current
     * value.
     */
    record Edit(@Nullable String payload, boolean payloadIsBase64, @Nullable String attributes) {
        byte[] body(InboxContent current) {
            if (payload == null) {
                return current.body();
            }
            return payloadIsBase64
                    ? Base64.getDecoder().decode(payload.strip())
                    : payload.getBytes(StandardCharsets.UTF_8);
        }

        Map<String, String> attributeMap(InboxContent current) {
            return InboxParameters.texts("attributes", Objects.requireNonNullElse(attributes, current.attributes()));
        }
    }

    WebEndpointResponse<Object> details(long id) {
        InboxMessage message = service.get(id).orElse(null);
        if (message == null) {
            return InboxViews.missing(id);
        }
        Map<String, Object> view = Responses.fields(views.message(message));
        List<Candidate> candidates = null;
        if (message.state() == MessageState.PARKED) {
            candidates = service.candidates(id).stream().map(Candidate::of).toList();
        }
        Content original = null;
        if (views.showPayload()) {
            service.content(id).map(Content::of).map(Responses::fields).ifPresent(view::putAll);
            original = service.original(id).map(Content::of).orElse(null);
        }
        Diagnosis diagnosis = service.diagnose(id).orElse(null);
        view.putAll(Responses.fields(new Details(
                service.explain(id),
                diagnosis,
                diagnosis == null ? List.of() : deliveredCopies(diagnosis),
                candidates,
                message.cleared(),
                original,
                lastError(message))));
        return new WebEndpointResponse<>(view);
    }

    private List<Long> deliveredCopies(Diagnosis diagnosis) {
        if (!diagnosis.copies().isEmpty()) {
            return diagnosis.copies().stream()
                    .filter(copy -> copy.state() == MessageState.DONE)
                    .map(Diagnosis.Copy::row)
                    .toList();
        }
        return Stream.concat(Stream.ofNullable(diagnosis.mayRepeat()), Stream.ofNullable(diagnosis.enteredInstead()))
                .flatMap(row -> service.get(row).stream())
                .filter(other -> other.state() == MessageState.DONE)
                .map(InboxMessage::id)
                .toList();
    }

    private @Nullable LastError lastError(InboxMessage message) {
        if (message.error() == null) {
            return null;
        }
        ErrorText error = ErrorText.parse(message.reason(), message.error());
        boolean hidden = !views.showPayload() && !error.details().isEmpty();
        String frames = StackFrames.unindented(error.frames());
        return new LastError(
                error.summary(), hidden ? null : InboxViews.text(error.details()), hidden, InboxViews.text(frames));
    }

    Similar similar(long id) {
        List<WaitingInstance> similar = service.similar(id);
        return new Similar(
                similar,
                similar.isEmpty() ? service.timeline(id).instances() : List.of(),
                service.get(id)
                        .map(InboxMessage::correlationKey)
                        .map(Keys::original)
                        .orElse(null));
    }

    WebEndpointResponse<Object> preview(long id, Edit edit) {
        return withContent(id, current -> service.preview(id, edit.body(current), edit.attributeMap(current))
                .map(Responses::ok)
                .orElse(InboxViews.missing(id)));
    }

    WebEndpointResponse<Object> preview(ChannelId channel, @Nullable String id, Edit message) {
        return withPayloads(
                () -> Responses.ok(service.preview(channel, id, message.body(EMPTY), message.attributeMap(EMPTY))));
    }

    WebEndpointResponse<Object> draft(
            String instance, String subscription, @Nullable ChannelId channel, @Nullable String fields) {
        InboxParameters.requireInstance(instance, "the instance that has this wait");
        Map<String, String> values = fields == null ? Map.of() : InboxParameters.texts("fields", fields);
        return withPayloads(() -> service.draft(instance, subscription, channel, values)
                .map(Responses::ok)
                .orElse(Responses.problem(
                        WebEndpointResponse.STATUS_NOT_FOUND, "The instance no longer waits for this message")));
    }

    WebEndpointResponse<Object> enter(ChannelId channel, String id, Edit message, String actor, String why) {
        return withPayloads(() -> InboxViews.result(
                service.enter(channel, id, message.body(EMPTY), message.attributeMap(EMPTY), actor, why)));
    }

    WebEndpointResponse<Object> edit(Seen seen, Edit edit, String actor, String why) {
        return withContent(
                seen.id(),
                current -> InboxViews.result(
                        service.editAndRetry(seen, edit.body(current), edit.attributeMap(current), actor, why)));
    }

    private WebEndpointResponse<Object> withContent(
            long id, Function<InboxContent, WebEndpointResponse<Object>> action) {
        return withPayloads(() -> service.content(id).map(action).orElse(InboxViews.missing(id)));
    }

    private WebEndpointResponse<Object> withPayloads(Supplier<WebEndpointResponse<Object>> action) {
        if (!views.showPayload()) {
            return Responses.problem(
                    Responses.FORBIDDEN,
                    "Entering, editing and previewing reveal the body, so they need flowable.pubsub.admin.show-payload=true");
        }
        return action.get();
    }
}
