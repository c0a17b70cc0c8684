package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.InboxMessage.Seen;
import io.github.flowablepubsub.operations.InboxPage;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RepairResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.lang.Nullable;

/**
 * {@code PubSubInboxService} over HTTP, as far as the app exposes it. This class only routes to the resources: Actuator needs one bean per
 * endpoint, and one method parameter per request parameter. Whoever is logged in is the actor of what is done;
 * without a login the request has to name one. Spring's own annotation for parameters that may be left out, as Spring Boot 3
 * knows no other.
 */
@WebEndpoint(id = InboxEndpoint.ID)
@SuppressWarnings("deprecation") // of the annotation, in Spring 7
@Internal
public class InboxEndpoint {

    static final String ID = "pubsubinbox";

    private static final int DEFAULT_LIMIT = 100;

    private final PubSubInboxService service;
    private final InboxAccess access;
    private final InboxParameters parameters;
    private final InboxViews views;
    private final MessageResource messages;
    private final BulkResource bulk;
    private final ChannelResource channels;
    private final OrderResource orders;
    private final SessionResource session;

    /**
     * @param service of this app
     * @param plugin knows how the channels are
     * @param showPayload whether bodies, and errors that may quote them, are shown
     */
    public InboxEndpoint(PubSubInboxService service, PubSubEngineConfigurator plugin, boolean showPayload) {
        this(service, plugin, showPayload, InboxAccess.WITHOUT_ROLES);
    }

    InboxEndpoint(
            PubSubInboxService service, PubSubEngineConfigurator plugin, boolean showPayload, InboxAccess access) {
        this.service = service;
        this.access = access;
        this.parameters = new InboxParameters(showPayload);
        this.views = new InboxViews(showPayload);
        this.messages = new MessageResource(service, views);
        this.bulk = new BulkResource(service, new DiscardCursors());
        this.channels = new ChannelResource(service, plugin);
        this.orders = new OrderResource(service);
        this.session = new SessionResource(access, showPayload);
    }

    /**
     * A page of messages; with {@code more}, and if there are, as {@code nextPage} the parameters of the next page.
     *
     * @param state one or several with commas between; default: those that are not finished
     * @param after {@code next} of the page before
     * @param limit 1 to 1000, default 100
     * @param newest the newest first; default the oldest
     */
    @ReadOperation
    public Map<String, Object> find(
            @Nullable String state,
            @Nullable String channel,
            @Nullable String channelTenant,
            @Nullable String reason,
            @Nullable String event,
            @Nullable String correlationKey,
            @Nullable String messageId,
            @Nullable Duration olderThan,
            @Nullable String errorText,
            @Nullable Long after,
            @Nullable Integer limit,
            @Nullable Boolean newest) {
        InboxFilter filter = parameters.filter(
                state, channel, channelTenant, reason, event, correlationKey, messageId, olderThan, errorText);
        int most = Objects.requireNonNullElse(limit, DEFAULT_LIMIT);
        InboxPage page = Boolean.TRUE.equals(newest)
                ? service.findNewest(filter, Objects.requireNonNullElse(after, Long.MAX_VALUE), most)
                : service.find(filter, Objects.requireNonNullElse(after, 0L), most);
        Map<String, Object> asked = InboxViews.given(
                "state",
                state,
                "channel",
                channel,
                "channelTenant",
                channelTenant,
                "reason",
                reason,
                "event",
                event,
                "correlationKey",
                correlationKey,
                "messageId",
                messageId,
                "olderThan",
                olderThan,
                "errorText",
                errorText,
                "limit",
                limit,
                "newest",
                newest);
        return Responses.fields(views.page(page, asked));
    }

    /**
     * One message with its explanation, and its body if bodies are shown; or something about all of them.
     *
     * @param what id of the row; {@code groups} for counts by channel, state and reason; {@code day} for those of the last day by
     *     hour; {@code channels} for how this node's channels are; {@code console} for a page that shows it all
     */
    @ReadOperation
    public WebEndpointResponse<Object> look(SecurityContext login, @Selector String what) {
        WebEndpointResponse<Object> file = InboxConsole.file(what);
        if (file != null) {
            return file;
        }
        return switch (what) {
            case "groups" -> Responses.ok(InboxViews.groups(service.groups()));
            case "day" -> Responses.ok(new InboxViews.Day(service.lastDay()));
            case "channels" -> Responses.ok(channels.list(SessionResource.user(login)));
            case "session" -> Responses.ok(session.of(login));
            default -> messages.details(InboxParameters.id(what));
        };
    }

    /**
     * Orders, instances, sends and the audit trail.
     *
     * @param q the search text, or the id of the row or instance
     * @param before {@code next} of the audit trail's previous page
     */
    @ReadOperation
    public WebEndpointResponse<Object> read(
            @Selector String resource,
            @Selector String view,
            @Nullable String q,
            @Nullable Long before,
            @Nullable Integer limit) {
        int most = Objects.requireNonNullElse(limit, DEFAULT_LIMIT);
        String route = resource + "/" + view;
        return Responses.ok(
                switch (route) {
                    case "orders/search" -> service.search(given(q));
                    case "messages/timeline" -> service.timeline(InboxParameters.id(given(q)));
                    case "instances/waiting" -> service.waiting(most);
                    case "instances/overdue" -> service.overdue(most);
                    case "instances/diagram" -> orders.diagram(given(q));
                    case "sends/unsent" -> service.sends(most);
                    case "audit/entries" -> orders.audit(before, most);
                    default ->
                        throw InboxParameters.unknown(
                                route,
                                List.of(
                                        "orders/search",
                                        "messages/timeline",
                                        "instances/waiting",
                                        "instances/overdue",
                                        "instances/diagram",
                                        "sends/unsent",
                                        "audit/entries"));
                });
    }

    /**
     * Edits a message, pauses or resumes a channel, or retries a send.
     *
     * @param key the id of the row, the key of the channel, or the id of the job
     * @param attributes a JSON object, as a string
     * @param nextAttempt of the message as it was seen; every retry and edit changes it
     */
    @WriteOperation
    public WebEndpointResponse<Object> act(
            SecurityContext login,
            @Selector String resource,
            @Selector String key,
            @Selector String action,
            @Nullable String why,
            @Nullable String actor,
            @Nullable String channelTenant,
            @Nullable String scope,
            @Nullable String payload,
            @Nullable Boolean payloadIsBase64,
            @Nullable String attributes,
            @Nullable String nextAttempt) {
        if (!resource.equals("sends") && !access.hasWriteRole(login)) {
            return InboxAccess.needs("write-roles");
        }
        String who = actor(login, actor);
        var edit = new MessageResource.Edit(payload, Boolean.TRUE.equals(payloadIsBase64), attributes);
        String route = resource + "/*/" + action;
        return switch (route) {
            case "messages/*/preview" -> messages.preview(InboxParameters.id(key), edit);
            case "messages/*/edit" -> {
                long id = InboxParameters.id(key);
                yield service.get(id)
                        .map(row -> messages.edit(
                                InboxParameters.seen(row, null, null, nextAttempt), edit, who, given(why)))
                        .orElse(InboxViews.missing(id));
            }
            case "channels/*/pause" -> channels.pause(new ChannelId(key, given(channelTenant)), scope, who, given(why));
            case "channels/*/resume" -> channels.resume(new ChannelId(key, given(channelTenant)), who, why);
            case "sends/*/retry" -> orders.retrySend(key, who, why);
            default ->
                throw InboxParameters.unknown(
                        route,
                        List.of(
                                "messages/*/preview",
                                "messages/*/edit",
                                "channels/*/pause",
                                "channels/*/resume",
                                "sends/*/retry"));
        };
    }

    /**
     * Does the same to many messages. Retries the oldest first, and discards the newest first.
     *
     * @param channel has to be given; {@code *} for all
     * @param action {@code retry} or {@code discard}
     * @param after the {@code next} of the last answer, to go on with a retry
     * @param before the same for a discard
     * @param max go through no more than so many; default 1000
     * @param why of a discard
     * @param actor who does it, unless somebody is logged in
     */
    @WriteOperation
    public Map<String, Object> many(
            SecurityContext login,
            @Selector String action,
            @Nullable String state,
            @Nullable String channel,
            @Nullable String channelTenant,
            @Nullable String reason,
            @Nullable String event,
            @Nullable String correlationKey,
            @Nullable String messageId,
            @Nullable Duration olderThan,
            @Nullable String errorText,
            @Nullable Long after,
            @Nullable Long before,
            @Nullable Integer max,
            @Nullable String why,
            @Nullable String actor) {
        InboxFilter filter = parameters.filter(
                state, channel, channelTenant, reason, event, correlationKey, messageId, olderThan, errorText);
        return Responses.fields(InboxViews.bulk(bulk.apply(
                action, filter, new BulkResource.Range(after, before, max), actor(login, actor), given(why))));
    }

    /**
     * Does something to one message: as it was seen, as far as state, attempts and nextAttempt say how that was, else as it is.
     *
     * @param id of the row
     * @param action {@code retry}, {@code discard}, {@code park} or {@code deliver}
     * @param state as it was seen
     * @param attempts as they were seen
     * @param nextAttempt as it was seen: tells one that was tried again and has failed in the same way
     * @param why of a discard, or of parking
     * @param receiver of {@code deliver}: id of its execution or process instance
     * @param actor who does it, unless somebody is logged in
     * @return with status 409 when it was not done
     */
    @WriteOperation
    public WebEndpointResponse<Object> one(
            SecurityContext login,
            @Selector long id,
            @Selector String action,
            @Nullable String state,
            @Nullable Integer attempts,
            @Nullable String nextAttempt,
            @Nullable String why,
            @Nullable String receiver,
            @Nullable String actor) {
        String who = actor(login, actor);
        Function<Seen, RepairResult> change =
                switch (action) {
                    case "retry" -> seen -> service.retry(seen, who, why);
                    case "discard" -> seen -> service.discard(seen, who, given(why));
                    case "park" -> seen -> service.park(seen, who, given(why));
                    case "deliver" -> seen -> service.deliver(seen, given(receiver), who, why);
                    default -> throw InboxParameters.unknown(action, List.of("retry", "discard", "park", "deliver"));
                };
        InboxMessage message = service.get(id).orElse(null);
        return message == null
                ? InboxViews.missing(id)
                : InboxViews.result(change.apply(InboxParameters.seen(message, state, attempts, nextAttempt)));
    }

    private static String actor(SecurityContext login, @Nullable String actor) {
        String user = SessionResource.user(login);
        return user == null ? given(actor) : user;
    }

    /** The service refuses what is blank, in words. */
    private static String given(@Nullable String value) {
        return value == null ? "" : value;
    }
}
