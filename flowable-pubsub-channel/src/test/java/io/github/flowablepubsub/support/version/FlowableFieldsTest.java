package io.github.flowablepubsub.support.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.github.flowablepubsub.support.version.FlowableFields.Field;
import java.net.URL;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.flowable.eventregistry.api.InboundEventProcessor;
import org.flowable.job.api.Job;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that Flowable has each field that the plugin reads by name. {@code compatibility/lines/run} repeats this test on
 * the older Flowable versions.
 */
class FlowableFieldsTest {

    private static final String BPMN = "org.flowable.engine.impl.cmd.";
    private static final String CMMN = "org.flowable.cmmn.engine.impl.cmd.";
    private static final String EVENT_SUPPORT = "org.flowable.common.engine.impl.event.FlowableEventSupport";
    private static final String VARIABLES = "org.flowable.variable.service.impl.types.";

    /** A field that the plugin expects in a class of Flowable, or in one of its superclasses. */
    record Read(String owner, String field, Class<?> type) {}

    /** Read from the class files, because reflection would need the JPA API that fits each Flowable version. */
    private static final JavaClasses OWNERS = new ClassFileImporter()
            .importUrls(reads().map(Read::owner)
                    .distinct()
                    .flatMap(owner -> Stream.ofNullable(classFile(owner)))
                    .toList());

    static Stream<Read> reads() {
        return Stream.of(Field.values()).flatMap(FlowableFieldsTest::readsOf);
    }

    /** The ids are read from any command that Flowable refuses. These are the commands of an action's usual calls. */
    private static Stream<Read> readsOf(Field field) {
        return switch (field) {
            case EXECUTION_ID ->
                in(
                        field,
                        String.class,
                        BPMN + "NeedsActiveExecutionCmd",
                        BPMN + "TriggerCmd",
                        BPMN + "MessageEventReceivedCmd",
                        BPMN + "SignalEventReceivedCmd",
                        BPMN + "SetExecutionVariablesCmd",
                        BPMN + "GetExecutionVariableCmd",
                        BPMN + "GetExecutionVariablesCmd",
                        BPMN + "GetExecutionVariableInstanceCmd",
                        BPMN + "GetExecutionVariableInstancesCmd",
                        BPMN + "HasExecutionVariableCmd",
                        BPMN + "FindActiveActivityIdsCmd",
                        BPMN + "DeleteMultiInstanceExecutionCmd");
            case PROCESS_INSTANCE_ID ->
                in(
                        field,
                        String.class,
                        BPMN + "DeleteProcessInstanceCmd",
                        BPMN + "AbstractSetProcessInstanceStateCmd",
                        BPMN + "SetProcessInstanceBusinessKeyCmd",
                        BPMN + "SetProcessInstanceBusinessStatusCmd",
                        BPMN + "SetProcessInstanceNameCmd",
                        BPMN + "AddIdentityLinkForProcessInstanceCmd",
                        BPMN + "AddCommentCmd");
            case TASK_ID ->
                in(
                        field,
                        String.class,
                        BPMN + "NeedsActiveTaskCmd",
                        BPMN + "CompleteTaskCmd",
                        BPMN + "ClaimTaskCmd",
                        BPMN + "GetTaskVariableCmd",
                        BPMN + "GetTaskVariablesCmd",
                        BPMN + "HasTaskVariableCmd",
                        BPMN + "AddCommentCmd",
                        CMMN + "NeedsActiveTaskCmd",
                        CMMN + "CompleteTaskCmd");
            case ASYNC -> in(field, boolean.class, BPMN + "TriggerCmd");
            case PROCESS_VARIABLES -> in(field, Map.class, BPMN + "TriggerCmd");
            case HANDLE_TRANSACTIONS, CLOSE_ENTITY_MANAGER ->
                in(field, boolean.class, VARIABLES + "EntityManagerSessionImpl");
            case INBOUND_EVENT_PROCESSOR ->
                in(field, InboundEventProcessor.class, "org.flowable.eventregistry.impl.DefaultEventRegistry");
            case EVENT_LISTENERS -> in(field, List.class, EVENT_SUPPORT);
            case TYPED_LISTENERS -> in(field, Map.class, EVENT_SUPPORT);
            case JOB -> in(field, Job.class, "org.flowable.job.service.impl.cmd.LockExclusiveJobCmd");
        };
    }

    private static Stream<Read> in(Field field, Class<?> type, String... owners) {
        return Stream.of(owners).map(owner -> new Read(owner, field.fieldName, type));
    }

    private static @Nullable URL classFile(String name) {
        return FlowableFieldsTest.class.getResource("/" + name.replace('.', '/') + ".class");
    }

    @ParameterizedTest
    @MethodSource("reads")
    void flowableHasTheField(Read read) {
        assumeTrue(
                !read.owner().startsWith(CMMN) || classFile("org.flowable.cmmn.engine.CmmnEngine") != null,
                "The CMMN engine needs -Pflowable-7");

        assertThat(OWNERS.get(read.owner()).getAllFields())
                .as("%s on Flowable %s", read, FlowableVersion.name())
                .anyMatch(field -> field.getName().equals(read.field())
                        && field.getRawType().isAssignableTo(read.type()));
    }
}
