package io.github.flowablepubsub.operations.timeline;

import com.google.common.collect.Iterables;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.inbox.AuditEntry;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.operations.instances.InstanceKeys;
import io.github.flowablepubsub.store.ActionMapper;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper;
import io.github.flowablepubsub.store.ProgressMapper;
import io.github.flowablepubsub.store.Triggered;
import io.github.flowablepubsub.support.Texts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.util.CommandContextUtil;

/**
 * Collects the messages, instances and operator actions for one timeline, by following the keys and ids that link them.
 * Use for one search, within a transaction.
 */
@Internal
public final class TimelineSearch {
    public static final int MAX_ENTRIES = 200;
    private static final int MAX_INSTANCES = 20;
    private static final int MAX_KEYS = 20;
    private static final int CHANNELS_PER_QUERY = 200;

    private final InboxSession session;
    private final InstanceMapper mapper;
    private final ChannelRegistry channels;
    private final InstanceKeys correlations;
    private final ProcessEngineConfigurationImpl engine = CommandContextUtil.getProcessEngineConfiguration();

    private final Set<String> keys = new LinkedHashSet<>();
    private final Map<Long, InboxMessage> messages = new TreeMap<>();
    private final Map<Long, Triggered> triggered = new HashMap<>();
    private final Map<String, InstanceMapper.InstanceRow> instances = new LinkedHashMap<>();
    private final Map<String, String> callers = new HashMap<>();
    private final Map<Long, AuditEntry> actions = new TreeMap<>();

    /** The instances that were found directly by a key, an id or a message, and not through a call activity. */
    private final Set<String> hits = new LinkedHashSet<>();

    public TimelineSearch(InboxSession session, ChannelRegistry channels) {
        this.session = session;
        this.mapper = session.instances();
        this.channels = channels;
        this.correlations = new InstanceKeys(mapper, channels);
    }

    public Timeline byText(String text) {
        // Also search for the lower-case text, because generated instance ids are in lower case.
        List<String> ids = List.of(text, text.toLowerCase(Locale.ROOT));
        addInstances(false, ids);
        addMessages(mapper.messagesBy(InstanceMapper.InboxColumn.INSTANCE_ID_, ids, MAX_ENTRIES));
        Set<ChannelId> stored = session.operators().channels(Integer.MAX_VALUE);
        for (List<ChannelId> some : Iterables.partition(stored, CHANNELS_PER_QUERY)) {
            addMessages(mapper.messagesWithId(some, text));
        }
        addActions(ActionMapper.AuditColumn.MESSAGE_ID_, List.of(text));
        addActions(ActionMapper.AuditColumn.INSTANCE_ID_, ids);
        addKey(text);

        KeySearch search = new KeySearch(mapper, correlations, forEngineTables(text));
        List<String> storedKeys = search.storedKeys();
        Set<String> suggestions =
                new LinkedHashSet<>(storedKeys.subList(0, Math.min(storedKeys.size(), KeySearch.MAX_KEYS)));
        if (messages.isEmpty() && instances.isEmpty() && actions.isEmpty()) {
            suggestions.addAll(search.keysOfInstances());
            // Keys that differ in case belong to different orders. If several match, suggest them instead of merging
            // them.
            List<String> spellings =
                    suggestions.stream().filter(text::equalsIgnoreCase).toList();
            List<String> meant = spellings.isEmpty() ? List.copyOf(suggestions) : spellings;
            if (meant.size() == 1) {
                addKey(meant.get(0));
                suggestions.remove(meant.get(0));
            }
        }
        suggestions.remove(text);
        return timeline(List.copyOf(suggestions), storedKeys.size() > KeySearch.MAX_KEYS);
    }

    public Timeline byRow(long row) {
        addMessages(Stream.ofNullable(session.operators().message(row)).toList());
        addActions(ActionMapper.AuditColumn.INBOX_ID_, List.of(row));
        return timeline(List.of(), false);
    }

    /**
     * Returns whether a search for the correlation key, given as the inbox stores it, finds a running or ended
     * instance.
     */
    boolean hasInstance(String key) {
        addKey(key);
        return !instances.isEmpty();
    }

    private Timeline timeline(List<String> suggestions, boolean moreSuggestions) {
        addRelated();
        Definitions definitions = new Definitions();
        List<ActivityHistory> histories = instances.values().stream()
                .map(instance -> new ActivityHistory(session, definitions, instance))
                .toList();
        TimelineWaits waits = new TimelineWaits(session, channels, histories, messages.values());
        // Undelivered messages explain why an order is stuck, so they are added even if the timeline is full.
        waits.undeliveredMessages().forEach(message -> messages.putIfAbsent(message.id(), message));
        addActions(ActionMapper.AuditColumn.INBOX_ID_, messages.keySet());
        addActions(ActionMapper.AuditColumn.INSTANCE_ID_, instances.keySet());

        TimelineBuilder timeline =
                new TimelineBuilder(session, definitions, correlations, instances, callers, histories);
        timeline.addMessages(messages.values(), triggered, waits);
        waits.current(definitions).forEach(timeline::add);
        histories.forEach(timeline::add);
        waits.missed(messages.values()).forEach(timeline::add);
        actions.values().forEach(timeline::add);
        return timeline.build(
                suggestions,
                moreSuggestions,
                messages.size() < MAX_ENTRIES && actions.size() < MAX_ENTRIES && instances.size() < MAX_INSTANCES);
    }

    /**
     * Adds the messages and instances that are directly linked to the search results. Following further links would
     * pull in every order that shares a key with any result.
     */
    private void addRelated() {
        addCallers();
        Set<String> related = new LinkedHashSet<>();
        messages.values().stream()
                .map(InboxMessage::correlationKey)
                .filter(Objects::nonNull)
                .forEach(related::add);
        if (!instances.isEmpty()) {
            instances.values().stream()
                    .map(InstanceMapper.InstanceRow::businessKey)
                    .filter(Objects::nonNull)
                    .forEach(related::add);
            related.addAll(correlations.keysOf(instances.keySet()));
        }
        related.stream().limit(MAX_KEYS).forEach(this::addKey);
        addCalled();
        addCallers();
        if (!instances.isEmpty()) {
            addMessages(mapper.messagesBy(InstanceMapper.InboxColumn.INSTANCE_ID_, instances.keySet(), MAX_ENTRIES));
        }
    }

    /** Adds each instance's parent (calling) instances to the timeline, up to the root instance. */
    private void addCallers() {
        List<String> called = List.copyOf(instances.keySet());
        while (!called.isEmpty()) {
            List<ProgressMapper.CallerRow> rows = session.progress().callers(called, engine.isDbHistoryUsed());
            rows.forEach(row -> callers.put(row.called(), row.caller()));
            called = addUnknown(rows.stream().map(ProgressMapper.CallerRow::caller));
        }
    }

    /**
     * Adds the child instances that the direct search hits have called, at any depth. Siblings of a hit are left out,
     * because a parent instance may handle many unrelated orders.
     */
    private void addCalled() {
        List<String> calling = List.copyOf(hits);
        List<ProgressMapper.ActivityTable> tables = engine.isDbHistoryUsed()
                ? List.of(ProgressMapper.ActivityTable.values())
                : List.of(ProgressMapper.ActivityTable.ACT_RU_ACTINST);
        while (!calling.isEmpty()) {
            List<ProgressMapper.CallRow> rows = new ArrayList<>();
            for (ProgressMapper.ActivityTable table : tables) {
                rows.addAll(session.progress().calls(table, calling, MAX_INSTANCES));
            }
            calling = addUnknown(rows.stream().map(ProgressMapper.CallRow::called));
        }
    }

    /** Adds the instances that the timeline lacks and has room for, and returns their ids. */
    private List<String> addUnknown(Stream<String> ids) {
        return loadInstances(
                false, ids.filter(id -> !instances.containsKey(id)).distinct().toList());
    }

    private void addKey(String key) {
        if (!keys.add(key)) {
            return;
        }
        List<String> stored = List.of(Keys.column(key));
        addInstances(false, correlations.subscribers(Keys.original(key), MAX_INSTANCES));
        addInstances(true, List.of(key));
        addMessages(mapper.messagesBy(InstanceMapper.InboxColumn.CORRELATION_KEY_, stored, MAX_ENTRIES));
        addActions(ActionMapper.AuditColumn.CORRELATION_KEY_, stored);
        if (instances.values().stream().allMatch(instance -> instance.ended() != null)) {
            addInstances(false, correlations.withVariable(forEngineTables(key), MAX_INSTANCES));
        }
        if (instances.isEmpty() && engine.isDbHistoryUsed()) {
            addInstances(false, correlations.endedWithVariable(forEngineTables(key), MAX_INSTANCES));
        }
    }

    private void addMessages(List<InboxMessage> found) {
        List<Long> added = new ArrayList<>();
        for (InboxMessage message : found) {
            if (messages.size() < MAX_ENTRIES && messages.putIfAbsent(message.id(), message) == null) {
                added.add(message.id());
            }
        }
        if (added.isEmpty()) {
            return;
        }
        mapper.triggered(added).forEach(row -> triggered.put(row.id(), Triggered.parse(row.json())));
        addInstances(
                false,
                triggered.values().stream()
                        .flatMap(each -> each.receivers().stream())
                        .map(Triggered.Receiver::instance)
                        .distinct()
                        .filter(id -> !hits.contains(id))
                        .toList());
    }

    private void addInstances(boolean byBusinessKey, List<String> values) {
        hits.addAll(loadInstances(byBusinessKey, values));
    }

    /**
     * Adds the instances with the given ids or business keys to the timeline, up to its size limit. Returns the ids of
     * the matching instances that the timeline now contains.
     */
    private List<String> loadInstances(boolean byBusinessKey, List<String> values) {
        if (values.isEmpty()) {
            return List.of();
        }
        Set<String> found = new LinkedHashSet<>();
        List<String> comparable = values.stream().map(this::forEngineTables).toList();
        for (InstanceMapper.InstanceTable table : instanceTables()) {
            for (InstanceMapper.InstanceRow row : mapper.instances(table, byBusinessKey, comparable, MAX_INSTANCES)) {
                // Compare the business key again, because the table's collation may ignore case.
                boolean exact = !byBusinessKey || comparable.contains(row.businessKey());
                if (exact && (instances.size() < MAX_INSTANCES || instances.containsKey(row.id()))) {
                    instances.putIfAbsent(row.id(), row);
                    found.add(row.id());
                }
            }
        }
        return List.copyOf(found);
    }

    /** Returns the tables that can hold an instance, each runtime table before its history. */
    static List<InstanceMapper.InstanceTable> instanceTables() {
        List<InstanceMapper.InstanceTable> tables =
                new ArrayList<>(List.of(InstanceMapper.InstanceTable.ACT_RU_EXECUTION));
        if (Definitions.hasCases()) {
            tables.add(InstanceMapper.InstanceTable.ACT_CMMN_RU_CASE_INST);
            tables.add(InstanceMapper.InstanceTable.ACT_CMMN_HI_CASE_INST);
        }
        if (CommandContextUtil.getProcessEngineConfiguration().isDbHistoryUsed()) {
            tables.add(InstanceMapper.InstanceTable.ACT_HI_PROCINST);
        }
        return tables;
    }

    private void addActions(ActionMapper.AuditColumn column, Collection<?> values) {
        if (!values.isEmpty()) {
            session.actions().auditBy(column, values, MAX_ENTRIES).forEach(entry -> actions.put(entry.id(), entry));
        }
    }

    /**
     * Makes a search text comparable with the engine's tables. MySQL refuses to compare their three-byte columns with
     * four-byte characters.
     */
    private String forEngineTables(String text) {
        return engine.getDatabaseType().equals("mysql") ? Texts.inBasicPlane(text) : text;
    }
}
