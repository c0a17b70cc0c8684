package io.github.flowablepubsub.pipelining;

import io.github.flowablepubsub.support.version.FlowableFields;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.flowable.common.engine.api.delegate.event.FlowableEventType;
import org.flowable.common.engine.impl.cfg.CommandExecutorImpl;
import org.flowable.common.engine.impl.event.FlowableEventDispatcherImpl;
import org.flowable.common.engine.impl.event.FlowableEventSupport;
import org.flowable.common.engine.impl.interceptor.CommandInterceptor;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.jspecify.annotations.Nullable;

/** Tells the application's code from that of Flowable and the plugin. It may run SQL that MyBatis does not see. */
final class AppCode {

    /** The beginnings of the event types that Flowable does not dispatch while a token leaves a wait. */
    private static final List<String> OTHER_EVENTS = List.of("TASK_", "PROCESS_", "ENGINE_", "JOB_EXECUTION_");

    private static final String PLUGIN = AppCode.class.getPackageName().replaceFirst("\\w+$", "");

    private static final ClassValue<Boolean> OF_APP = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            boolean ofPlugin = type.getName().startsWith(PLUGIN)
                    && Objects.equals(
                            type.getProtectionDomain().getCodeSource(),
                            AppCode.class.getProtectionDomain().getCodeSource());
            return !ofPlugin && !isOfFlowable(type);
        }
    };

    private AppCode() {}

    static boolean is(@Nullable Object code) {
        return code != null && OF_APP.get(code.getClass());
    }

    static boolean isOfPlugin(Class<?> type) {
        return !OF_APP.get(type) && !isOfFlowable(type);
    }

    private static boolean isOfFlowable(Class<?> type) {
        return type.getName().startsWith("org.flowable.");
    }

    static boolean isAmong(@Nullable Collection<?> all) {
        return all != null && all.stream().anyMatch(AppCode::is);
    }

    /** Returns whether the engine may call the application while a token leaves a wait, whatever the model. */
    static boolean runsInEachTrigger(ProcessEngineConfigurationImpl engine) {
        CommandInterceptor next =
                engine.getCommandExecutor() instanceof CommandExecutorImpl chain ? chain.getFirst() : null;
        while (next != null && next.getNext() != null && !is(next)) {
            next = next.getNext();
        }
        return next == null
                || is(next)
                || is(engine.getHistoryManager())
                || isAmong(engine.getCustomPreVariableTypes())
                || isAmong(engine.getCustomPostVariableTypes())
                || !(engine.getEventDispatcher() instanceof FlowableEventDispatcherImpl events)
                || is(events)
                || listensTo(events.getEventSupport());
    }

    private static boolean listensTo(FlowableEventSupport events) {
        return isAmong(FlowableFields.listeners(events))
                || FlowableFields.typedListeners(events).entrySet().stream()
                        .anyMatch(typed -> isAmong(typed.getValue()) && mayOccurAtWait(typed.getKey()));
    }

    private static boolean mayOccurAtWait(FlowableEventType type) {
        return OTHER_EVENTS.stream().noneMatch(type.name()::startsWith);
    }
}
