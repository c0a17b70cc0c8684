package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.InboxMessage.Seen;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.operations.InboxBulk;
import io.github.flowablepubsub.operations.InboxPage;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RepairResult;
import java.security.Principal;
import java.time.Duration;
import java.util.LinkedHashMap;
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
 * {@code PubSubInboxService} over HTTP, as far as the app exposes it. Whoever is logged in is the actor of what is done;
 * without a login the request has to name one. Spring's own annotation for parameters that may be left out, as Spring Boot 3
 * knows no other.
 */
@WebEndpoint(id = InboxEndpoint.ID)
@SuppressWarnings("deprecation") // of the annotation, in Spring 7
public class InboxEndpoint {

    static final String ID = "pubsubinbox";

    private static final int DEFAULT_LIMIT = 100;
    private static final int DEFAULT_MAX = 1000;

    private final PubSubInboxService service;
    private final PubSubEngineConfigurator plugin;
    private final InboxParameters parameters;
    private final InboxViews views;
    private final DiscardCursors discardCursors = new DiscardCursors();

    /**
     * @param service of this app
     * @param plugin knows how the channels are
     * @param showPayload whether bodies, and errors that may quote them, are shown
     */
    public InboxEndpoint(PubSubInboxService service, PubSubEngineConfigurator plugin, boolean showPayload) {
        this.service = service;
        this.plugin = plugin;
        this.parameters = new InboxParameters(showPayload);
        this.views = new InboxViews(showPayload);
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
        return views.page(page, asked);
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
        return file != null
                ? file
                : switch (what) {
                    case "groups" -> new WebEndpointResponse<>(views.groups(service.groups()));
                    case "day" -> new WebEndpointResponse<>(InboxViews.day(service.lastDay()));
                    case "channels" -> new WebEndpointResponse<>(InboxViews.channels(plugin.runtime(), user(login)));
                    default -> look(InboxParameters.id(what));
                };
    }

    private WebEndpointResponse<Object> look(long id) {
        InboxMessage message = service.get(id).orElse(null);
        if (message == null) {
            return InboxViews.missing(id);
        }
        Map<String, Object> view = new LinkedHashMap<>(views.message(message));
        view.put("explanation", service.explain(id));
        if (message.state() == MessageState.PARKED) {
            view.put(
                    "candidates",
                    service.candidates(id).stream().map(InboxViews::candidate).toList());
        }
        if (views.showPayload()) {
            service.content(id).ifPresent(content -> view.putAll(InboxViews.content(content)));
        }
        return new WebEndpointResponse<>(view);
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
        if (before != null && (action.equals("retry") || after != null)) {
            throw new IllegalArgumentException("A retry goes on with after, a discard with before");
        }

        int most = InboxParameters.max(max, DEFAULT_MAX);
        String who = actor(login, actor);
        return InboxViews.bulk(
                switch (action) {
                    case "retry" -> service.retryAll(filter, Objects.requireNonNullElse(after, 0L), most, who);
                    case "discard" ->
                        discard(filter, discardCursors.before(filter, before, after), most, who, given(why));
                    default -> throw InboxParameters.unknown(action, List.of("retry", "discard"));
                });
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
                    case "retry" -> seen -> service.retry(seen, who);
                    case "discard" -> seen -> service.discard(seen, who, given(why));
                    case "park" -> seen -> service.park(seen, who, given(why));
                    case "deliver" -> seen -> service.deliver(seen, given(receiver), who);
                    default -> throw InboxParameters.unknown(action, List.of("retry", "discard", "park", "deliver"));
                };
        InboxMessage message = service.get(id).orElse(null);
        return message == null
                ? InboxViews.missing(id)
                : InboxViews.result(change.apply(InboxParameters.seen(message, state, attempts, nextAttempt)));
    }

    private static String actor(SecurityContext login, @Nullable String actor) {
        String user = user(login);
        return user == null ? given(actor) : user;
    }

    private InboxBulk discard(InboxFilter filter, long before, int max, String actor, String why) {
        InboxBulk bulk = service.discardAll(filter, before, max, actor, why);
        discardCursors.returned(filter, bulk.next());
        return bulk;
    }

    private static @Nullable String user(SecurityContext login) {
        Principal principal = login.getPrincipal();
        return principal == null ? null : principal.getName();
    }

    /** The service refuses what is blank, in words. */
    private static String given(@Nullable String value) {
        return value == null ? "" : value;
    }
}
