package io.github.flowablepubsub.starter.endpoint;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxGroups;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.InboxMessage.Seen;
import io.github.flowablepubsub.operations.InboxPage;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.operations.Waits;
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
 * The Actuator endpoint that offers {@code PubSubInboxService} over HTTP. This class only routes to the resources,
 * because Actuator needs one bean per endpoint, and one method parameter per request parameter.
 *
 * <p>The logged-in user is the actor of a change; without a login the request must name one. Optional parameters use
 * Spring's own {@code Nullable}, because Spring Boot 3 recognises no other.
 */
@WebEndpoint(id = InboxEndpoint.ID)
@SuppressWarnings("deprecation") // Spring 7 deprecates its Nullable annotation
@Internal
public class InboxEndpoint {

    public static final String ID = "pubsubinbox";

    private static final int DEFAULT_LIMIT = 100;

    private final PubSubInboxService service;
    private final InboxAccess access;
    private final InboxParameters parameters;
    private final InboxViews views;
    private final MessageResource messages;
    private final BulkResource bulk;
    private final ChannelResource channels;
    private final InstanceResource orders;
    private final AuditResource audit;
    private final SessionResource session;

    /**
     * Creates an endpoint without read or write roles.
     *
     * @param plugin provides the state of the channels
     * @param showPayload whether bodies, and errors that may quote them, are shown
     */
    public InboxEndpoint(
            PubSubInboxService service, PubSubEngineConfigurator plugin, boolean showPayload, InboxAccess access) {
        this.service = service;
        this.access = access;
        this.parameters = new InboxParameters(showPayload);
        this.views = new InboxViews(showPayload);
        this.messages = new MessageResource(service, views);
        this.bulk = new BulkResource(service, new DiscardCursors());
        this.channels = new ChannelResource(service, plugin);
        this.orders = new InstanceResource(service, showPayload);
        this.audit = new AuditResource(service);
        this.session = new SessionResource(access, showPayload);
    }

    /**
     * Returns a page of messages. If {@code more} is true, {@code nextPage} holds the parameters of the next page.
     *
     * @param state one or more states, separated by commas; by default the unfinished ones
     * @param after {@code next} of the previous page
     * @param limit 1 to 1000, default 100
     * @param newest true for newest first; the default is oldest first
     */
    @ReadOperation
    public Map<String, Object> findMessages(
            @Nullable String state,
            @Nullable String channel,
            @Nullable String channelTenant,
            @Nullable String reason,
            @Nullable String event,
            @Nullable String correlationKey,
            @Nullable String messageId,
            @Nullable Duration olderThan,
            @Nullable Duration newerThan,
            @Nullable Boolean withoutKey,
            @Nullable String errorText,
            @Nullable Long after,
            @Nullable Integer limit,
            @Nullable Boolean newest) {
        InboxFilter filter = parameters.filter(
                state,
                channel,
                channelTenant,
                reason,
                event,
                correlationKey,
                messageId,
                olderThan,
                errorText,
                newerThan,
                withoutKey);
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
                "newerThan",
                newerThan,
                "withoutKey",
                withoutKey,
                "errorText",
                errorText,
                "limit",
                limit,
                "newest",
                newest);
        return Responses.fields(views.page(page, asked));
    }

    /**
     * Returns one message with its explanation, an overview, or a file of the console.
     *
     * @param what a row id; {@code groups} for counts by channel, state and reason; {@code day} for the last day's
     *     counts by hour; {@code channels} for this node's channels; {@code findings} for those of the model check;
     *     {@code session} for the user's permissions;
     *     {@code console} for the page
     */
    @ReadOperation
    public WebEndpointResponse<Object> readResource(SecurityContext login, @Selector String what) {
        WebEndpointResponse<Object> file = InboxConsole.file(what);
        if (file != null) {
            return file;
        }
        return switch (what) {
            case "groups" -> Responses.ok(InboxViews.groups(service.groups()));
            case "day" -> Responses.ok(new InboxViews.Day(service.lastDay()));
            case "channels" -> Responses.ok(channels.list(SessionResource.user(login)));
            case "findings" -> Responses.ok(new InboxViews.Findings(service.modelFindings(), service.modelHints()));
            case "session" -> Responses.ok(session.of(login));
            default -> messages.details(InboxParameters.id(what));
        };
    }

    /**
     * Returns a timeline, counts or ids of messages, waiting or suspended instances, a diagram, failed jobs, unsent
     * events or the audit trail. The parameters from {@code state} on are the filters of messages and of waiting instances.
     *
     * @param q the search text, a correlation key, or the id of the row, instance or group of jobs
     * @param before {@code next} of the audit trail's previous page
     * @param after {@code next} of the previous page of waiting instances
     * @param operation limits the audit trail to one bulk operation
     */
    @ReadOperation
    public WebEndpointResponse<Object> readItem(
            @Selector String resource,
            @Selector String view,
            @Nullable String q,
            @Nullable Long before,
            @Nullable Integer limit,
            @Nullable String after,
            @Nullable Long operation,
            @Nullable Boolean newest,
            @Nullable String state,
            @Nullable String channel,
            @Nullable String channelTenant,
            @Nullable String reason,
            @Nullable String event,
            @Nullable String correlationKey,
            @Nullable String messageId,
            @Nullable Duration olderThan,
            @Nullable Duration newerThan,
            @Nullable Boolean withoutKey,
            @Nullable String errorText,
            @Nullable String process,
            @Nullable String activity) {
        int most = Objects.requireNonNullElse(limit, DEFAULT_LIMIT);
        InboxFilter filter = parameters.filter(
                state,
                channel,
                channelTenant,
                reason,
                event,
                correlationKey,
                messageId,
                olderThan,
                errorText,
                newerThan,
                withoutKey);
        var waitFilter = new Waits.Filter(process, activity, event, olderThan, view.equals("overdue"));
        String route = resource + "/" + view;
        return Responses.ok(
                switch (route) {
                    case "orders/search" -> orders.shown(service.search(given(q)));
                    case "orders/similar" -> views.list(service.similarMessages(given(q)));
                    case "messages/failed" -> views.failed(service.failedMessages());
                    case "messages/timeline" -> orders.shown(service.timeline(InboxParameters.id(given(q))));
                    case "messages/counts" -> new InboxViews.Counts(service.count(filter), InboxGroups.LIMIT);
                    case "messages/selection" -> service.select(filter, Boolean.TRUE.equals(newest));
                    case "messages/similar" -> messages.similar(InboxParameters.id(given(q)));
                    case "instances/waiting", "instances/overdue" -> service.waiting(waitFilter, after, most);
                    case "instances/diagram" -> orders.diagram(given(q));
                    case "instances/progress" -> orders.progress(given(q));
                    case "instances/suspended" -> service.suspended(most);
                    case "jobs/failed" -> orders.failedJobs(most);
                    case "jobs/group" -> orders.failedJobsOf(given(q), most);
                    case "sends/unsent" -> service.sends(most);
                    case "audit/entries" -> audit.entries(operation, before, most);
                    case "audit/operations" -> audit.operations(before, most);
                    default ->
                        throw InboxParameters.unknown(
                                route,
                                List.of(
                                        "orders/search",
                                        "orders/similar",
                                        "messages/failed",
                                        "messages/timeline",
                                        "messages/counts",
                                        "messages/selection",
                                        "messages/similar",
                                        "instances/waiting",
                                        "instances/overdue",
                                        "instances/diagram",
                                        "instances/progress",
                                        "instances/suspended",
                                        "jobs/failed",
                                        "jobs/group",
                                        "sends/unsent",
                                        "audit/entries",
                                        "audit/operations"));
                });
    }

    /** Answers the paths that no other operation has, of which only the console's with a trailing slash exists. */
    @ReadOperation
    public WebEndpointResponse<Object> readOther(@Selector(match = Selector.Match.ALL_REMAINING) String[] path) {
        return path.length == 1 && InboxConsole.isPage(path[0])
                ? InboxConsole.redirect()
                : Responses.problem(WebEndpointResponse.STATUS_NOT_FOUND, "There is no such route");
    }

    /**
     * Drafts, previews, enters or edits a message, pauses or resumes a channel, or retries a send or jobs.
     *
     * @param key the id of the row, the key of the channel, or the id of the job or of the wait's subscription;
     *     {@code selected} for the jobs in {@code ids}
     * @param attributes a JSON object, as a string
     * @param nextAttempt of the message as it was seen; every retry and edit changes it
     * @param instance id of the instance to which the job or the wait belongs
     * @param channel the channel for which a message is drafted; by default the likeliest
     * @param fields the values of a draft's fields: a JSON object of texts, as a string
     * @param id of the message to enter, from its draft
     * @param ids job ids, separated by commas
     * @param operation of the previous response, to continue its line of the audit trail with further ids
     */
    @WriteOperation
    public WebEndpointResponse<Object> changeItem(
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
            @Nullable String nextAttempt,
            @Nullable String instance,
            @Nullable String channel,
            @Nullable String fields,
            @Nullable String id,
            @Nullable String ids,
            @Nullable Long operation) {
        if (!resource.equals("sends") && !access.hasWriteRole(login)) {
            return access.needsWriteRole();
        }
        String who = actor(login, actor);
        var edit = new MessageResource.Edit(payload, Boolean.TRUE.equals(payloadIsBase64), attributes);
        String route = resource + "/*/" + action;
        return switch (route) {
            case "messages/*/preview" -> messages.preview(InboxParameters.id(key), edit);
            case "messages/*/edit" -> {
                long row = InboxParameters.id(key);
                yield service.get(row)
                        .map(message -> messages.edit(
                                InboxParameters.seen(message, null, null, nextAttempt), edit, who, given(why)))
                        .orElse(InboxViews.missing(row));
            }
            case "waits/*/draft" ->
                messages.draft(
                        given(instance),
                        key,
                        channel == null ? null : new ChannelId(channel, given(channelTenant)),
                        fields);
            case "channels/*/enter" ->
                messages.enter(new ChannelId(key, given(channelTenant)), given(id), edit, who, given(why));
            case "channels/*/preview" -> messages.preview(new ChannelId(key, given(channelTenant)), edit);
            case "channels/*/pause" -> channels.pause(new ChannelId(key, given(channelTenant)), scope, who, given(why));
            case "channels/*/resume" -> channels.resume(new ChannelId(key, given(channelTenant)), who, why);
            case "sends/*/retry" -> orders.retrySend(key, who, why);
            case "jobs/*/retry" ->
                key.equals("selected")
                        ? Responses.ok(service.retryJobs(InboxParameters.jobIds(given(ids)), operation, who, why))
                        : orders.retryJob(given(instance), key, who, why);
            default ->
                throw InboxParameters.unknown(
                        route,
                        List.of(
                                "messages/*/preview",
                                "messages/*/edit",
                                "channels/*/preview",
                                "waits/*/draft",
                                "channels/*/enter",
                                "channels/*/pause",
                                "channels/*/resume",
                                "sends/*/retry",
                                "jobs/*/retry"));
        };
    }

    /**
     * Retries or discards the messages that match a filter. Retries the oldest first, and discards the newest first.
     *
     * @param channel required; {@code *} for all
     * @param action {@code retry} or {@code discard}
     * @param after {@code next} of the previous response, to continue a retry
     * @param before {@code next} of the previous response, to continue a discard
     * @param max the most messages to process; default 1000
     * @param ids row ids, separated by commas: only these are changed, provided that they match the filter
     * @param operation of the previous response, to continue its line of the audit trail with further ids
     * @param why the reason; required for a discard
     * @param actor the operator's name; used only without a login
     */
    @WriteOperation
    public Map<String, Object> changeMessages(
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
            @Nullable Duration newerThan,
            @Nullable Boolean withoutKey,
            @Nullable String errorText,
            @Nullable Long after,
            @Nullable Long before,
            @Nullable Integer max,
            @Nullable String ids,
            @Nullable Long operation,
            @Nullable String why,
            @Nullable String actor) {
        InboxFilter filter = parameters.filter(
                state,
                channel,
                channelTenant,
                reason,
                event,
                correlationKey,
                messageId,
                olderThan,
                errorText,
                newerThan,
                withoutKey);
        return Responses.fields(InboxViews.bulk(bulk.apply(
                action,
                filter,
                new BulkResource.Range(after, before, max, ids, operation),
                actor(login, actor),
                given(why))));
    }

    /**
     * Changes one message, provided that it still has the state, attempts and next attempt that the request gives.
     * Those that are left out are not compared.
     *
     * @param id id of the row
     * @param action {@code retry}, {@code discard}, {@code park} or {@code deliver}
     * @param nextAttempt as the client saw it; reveals a message that was retried and has failed in the same way
     * @param why the reason; required to discard or park
     * @param receiver for {@code deliver}, the id of the execution or process instance
     * @param actor the operator's name; used only without a login
     * @return status 409 if the change was not made
     */
    @WriteOperation
    public WebEndpointResponse<Object> changeMessage(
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

    /**
     * Turns a missing parameter into an empty text, which the service refuses with an explanation where it is required.
     */
    private static String given(@Nullable String value) {
        return value == null ? "" : value;
    }
}
