package io.github.flowablepubsub.support.version;

import io.github.flowablepubsub.Internal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.ibatis.reflection.DefaultReflectorFactory;
import org.apache.ibatis.reflection.MetaObject;
import org.apache.ibatis.reflection.Reflector;
import org.apache.ibatis.reflection.ReflectorFactory;
import org.apache.ibatis.reflection.SystemMetaObject;
import org.apache.ibatis.reflection.invoker.Invoker;
import org.flowable.common.engine.api.delegate.event.FlowableEventType;
import org.flowable.common.engine.impl.event.FlowableEventSupport;
import org.flowable.common.engine.impl.interceptor.Command;
import org.flowable.engine.impl.cmd.TriggerCmd;
import org.flowable.eventregistry.impl.DefaultEventRegistry;
import org.flowable.job.api.Job;
import org.flowable.job.service.impl.cmd.LockExclusiveJobCmd;
import org.flowable.variable.service.impl.types.EntityManagerSessionImpl;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of Flowable's classes that have no getter. Neither the compiler nor the linkage check notices when
 * such a field is renamed, so {@code FlowableFieldsTest} resolves each on every supported Flowable version.
 */
@Internal
public final class FlowableFields {

    /** The fields that this class reads. */
    enum Field {
        EXECUTION_ID("executionId"),
        PROCESS_INSTANCE_ID("processInstanceId"),
        TASK_ID("taskId"),
        ASYNC("async"),
        PROCESS_VARIABLES("processVariables"),
        HANDLE_TRANSACTIONS("handleTransactions"),
        CLOSE_ENTITY_MANAGER("closeEntityManager"),
        INBOUND_EVENT_PROCESSOR("inboundEventProcessor"),
        JOB("job"),
        EVENT_LISTENERS("eventListeners"),
        TYPED_LISTENERS("typedListeners");

        final String fieldName;

        Field(String fieldName) {
            this.fieldName = fieldName;
        }
    }

    private static final ReflectorFactory REFLECTORS = new DefaultReflectorFactory();

    private FlowableFields() {}

    /** Returns the id of the execution that the command triggers, or null if the caller has passed none. */
    public static @Nullable String triggeredExecutionId(TriggerCmd command) {
        return (String) fieldsOf(command).getValue(Field.EXECUTION_ID.fieldName);
    }

    /** Returns whether the command comes from {@code triggerAsync}. */
    public static boolean isAsync(TriggerCmd command) {
        return flag(command, Field.ASYNC);
    }

    public static boolean hasVariables(TriggerCmd command) {
        return fieldsOf(command).getValue(Field.PROCESS_VARIABLES.fieldName) instanceof Map<?, ?> all && !all.isEmpty();
    }

    /** Returns the id of the execution that the command names, if it names one. */
    public static Optional<String> executionId(Command<?> command) {
        return optionalId(command, Field.EXECUTION_ID);
    }

    /** Returns the id of the process instance that the command names, if it names one. */
    public static Optional<String> processInstanceId(Command<?> command) {
        return optionalId(command, Field.PROCESS_INSTANCE_ID);
    }

    /** Returns the id of the task that the command names, if it names one. */
    public static Optional<String> taskId(Command<?> command) {
        return optionalId(command, Field.TASK_ID);
    }

    /** Returns whether the session begins and ends its entity manager's transaction. */
    public static boolean handlesTransactions(EntityManagerSessionImpl session) {
        return flag(session, Field.HANDLE_TRANSACTIONS);
    }

    /** Returns whether closing the session closes its entity manager. */
    public static boolean closesEntityManager(EntityManagerSessionImpl session) {
        return flag(session, Field.CLOSE_ENTITY_MANAGER);
    }

    /** Returns the processor that Flowable's own event registry uses now, which its configuration may not know. */
    public static @Nullable Object inboundEventProcessor(DefaultEventRegistry registry) {
        return fieldsOf(registry).getValue(Field.INBOUND_EVENT_PROCESSOR.fieldName);
    }

    /**
     * Returns a function that reads a lock command's job. The field is resolved now, so that a missing field fails the
     * start-up instead of each of the application's exclusive jobs.
     */
    public static Function<LockExclusiveJobCmd, Job> lockedJobReader() {
        Invoker field = new Reflector(LockExclusiveJobCmd.class).getGetInvoker(Field.JOB.fieldName);
        return command -> {
            try {
                return (Job) field.invoke(command, new Object[0]);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("Can't read the job of Flowable's LockExclusiveJobCmd", e);
            }
        };
    }

    /** Returns the listeners for all events. */
    public static List<?> listeners(FlowableEventSupport events) {
        return (List<?>) fieldsOf(events).getValue(Field.EVENT_LISTENERS.fieldName);
    }

    /** Returns a copy of the listeners for single types of events. Flowable changes them under this lock. */
    @SuppressWarnings("unchecked") // the field has this type
    public static Map<FlowableEventType, List<?>> typedListeners(FlowableEventSupport events) {
        synchronized (events) {
            return new HashMap<>(
                    (Map<FlowableEventType, List<?>>) fieldsOf(events).getValue(Field.TYPED_LISTENERS.fieldName));
        }
    }

    private static boolean flag(Object owner, Field field) {
        return (boolean) fieldsOf(owner).getValue(field.fieldName);
    }

    /** Most commands lack the field, so only the test can tell that Flowable has renamed it. */
    private static Optional<String> optionalId(Command<?> command, Field field) {
        var fields = fieldsOf(command);
        return fields.hasGetter(field.fieldName) && fields.getValue(field.fieldName) instanceof String id
                ? Optional.of(id)
                : Optional.empty();
    }

    /** Returns the properties and fields of the object, by name. */
    private static MetaObject fieldsOf(Object object) {
        return MetaObject.forObject(
                object,
                SystemMetaObject.DEFAULT_OBJECT_FACTORY,
                SystemMetaObject.DEFAULT_OBJECT_WRAPPER_FACTORY,
                REFLECTORS);
    }
}
