package io.github.flowablepubsub.operations.instances;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.github.flowablepubsub.lab.CountedSource;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.InstanceVariables;
import io.github.flowablepubsub.operations.InstanceVariables.Variable;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.flowable.common.engine.impl.HasVariableTypes;
import org.flowable.common.engine.impl.util.ReflectUtil;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.TaskService;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.task.api.Task;
import org.flowable.variable.api.types.VariableType;
import org.flowable.variable.api.types.VariableTypes;
import org.flowable.variable.service.impl.types.StringType;
import org.joda.time.DateTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the list of an instance's variables, while the instance runs and after it has ended. */
interface VariablesContract {

    Lab lab();

    /** A Java object that counts how often it is deserialized. */
    final class Customer implements Serializable {
        private static final long serialVersionUID = 1L;
        static final AtomicInteger deserialized = new AtomicInteger();

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            deserialized.incrementAndGet();
        }
    }

    private RuntimeService runtime() {
        return lab().node.engine.getRuntimeService();
    }

    private String startWith(Map<String, Object> variables) {
        lab().node.deployProcess(Models.chain("variables", Models.userTask("check")));
        return lab().startProcess("variables", variables);
    }

    private InstanceVariables listed(String instance) {
        return lab().node.pubsub.inbox().variables(instance);
    }

    private List<String> lines(String instance) {
        return listed(instance).variables().stream()
                .map(variable -> variable.name() + " " + variable.type() + " " + variable.value())
                .toList();
    }

    /** Uses reflection, because the class of a JSON value depends on Flowable's version. */
    private Object json(String text) throws ReflectiveOperationException {
        Object mapper =
                ReflectUtil.invoke(lab().node.engine.getProcessEngineConfiguration(), "getObjectMapper", new Object[0]);
        return mapper.getClass().getMethod("readTree", String.class).invoke(mapper, text);
    }

    private void end(String instance) {
        runtime().deleteProcessInstance(instance, "cancelled");
    }

    @Test
    default void variablesOfFlowablesOwnTypesAreListedAsText() {
        Instant noon = Instant.parse("2026-01-31T12:00:00.123Z");
        Map<String, Object> values = new HashMap<>();
        values.put("a", "<b>Größe</b>");
        values.put("b", "");
        values.put("c", (short) -3);
        values.put("d", 10_000_000);
        values.put("e", Long.MAX_VALUE);
        values.put("f", 10_000_000.0);
        values.put("g", 0.1);
        values.put("h", new BigDecimal("19.90"));
        values.put("i", BigInteger.TEN.pow(20));
        values.put("j", true);
        values.put("k", false);
        values.put("l", Date.from(noon));
        values.put("m", noon);
        values.put("n", LocalDate.parse("2026-01-31"));
        values.put("o", LocalDateTime.parse("2026-01-31T23:30:15"));
        values.put("p", new org.joda.time.LocalDate(2026, 1, 31));
        values.put("q", new DateTime(noon.toEpochMilli()));
        values.put("r", new UUID(1, 2));
        values.put("s", null);
        String instance = startWith(values);
        // Before 7.2, Flowable serializes big numbers.
        boolean bigNumbers = ((HasVariableTypes) lab().node.engine.getProcessEngineConfiguration())
                        .getVariableTypes()
                        .getVariableType("bigdecimal")
                != null;
        List<String> expected = List.of(
                "a string <b>Größe</b>",
                "b string ",
                "c short -3",
                "d integer 10000000",
                "e long 9223372036854775807",
                "f double 10000000",
                "g double 0.1",
                bigNumbers ? "h bigdecimal 19.90" : "h serializable null",
                bigNumbers ? "i biginteger 100000000000000000000" : "i serializable null",
                "j boolean true",
                "k boolean false",
                "l date 2026-01-31T12:00:00.123Z",
                "m instant 2026-01-31T12:00:00.123Z",
                "n localdate 2026-01-31",
                "o localdatetime 2026-01-31T23:30:15",
                "p jodadate 2026-01-31",
                "q jodadatetime 2026-01-31T12:00:00.123Z",
                "r uuid 00000000-0000-0001-0000-000000000002",
                "s null null");

        assertThat(lines(instance)).isEqualTo(expected);
        assertThat(listed(instance).variables())
                .noneMatch(InstanceVariables.Variable::local)
                .allMatch(
                        variable -> variable.value() != null || variable.type().equals("serializable"));
        end(instance);
        assertThat(lines(instance)).isEqualTo(expected);
    }

    @Test
    default void variablesOutsideTheirRowShowOnlyTheirType_andAreNeverDeserialized()
            throws ReflectiveOperationException {
        String instance = startWith(Map.of(
                "bytes",
                new byte[] {1},
                "customer",
                new Customer(),
                "entity",
                "com.example.Customer",
                "items",
                json("{\"amount\": 30}"),
                "manyitems",
                json("[" + "1,".repeat(5000) + "1]"),
                "note",
                "x".repeat(5000)));
        String isEntity = " = 'jpa-entity', TEXT2_ = '1' where NAME_ = 'entity' and PROC_INST_ID_ = '" + instance + "'";
        List<String> expected = List.of(
                "bytes bytes null",
                "customer serializable null",
                "entity jpa-entity null",
                "items json {\"amount\":30}",
                "manyitems json null",
                "note longString null");
        lab().database.update("update ACT_RU_VARIABLE set TYPE_" + isEntity);
        Customer.deserialized.set(0);

        assertThat(lines(instance)).isEqualTo(expected);
        assertThat(Customer.deserialized).hasValue(0);

        // This engine has no JPA, and could not delete the instance with that variable.
        lab().database.update("update ACT_RU_VARIABLE set TYPE_" + isEntity.replace("jpa-entity", "string"));
        end(instance);
        lab().database.update("update ACT_HI_VARINST set VAR_TYPE_" + isEntity);
        Customer.deserialized.set(0);

        assertThat(lines(instance)).isEqualTo(expected);
        assertThat(Customer.deserialized).hasValue(0);
    }

    @Test
    default void variablesOfAnAppsOwnTypeShowOnlyTheirType_evenUnderOneOfFlowablesNames() {
        String instance = startWith(Map.of("iban", "DE02", "amount", 30));
        VariableTypes types =
                ((ProcessEngineConfigurationImpl) lab().node.engine.getProcessEngineConfiguration()).getVariableTypes();
        VariableType original = types.getVariableType("string");
        StringType own = new StringType(4000) {};
        types.addType(own);
        try {
            assertThat(lines(instance)).containsExactly("amount integer 30", "iban string null");
        } finally {
            types.removeType(own).addType(original);
        }
    }

    @Test
    default void localVariablesComeLast_andNameTheirActivity() {
        String packing = "<subProcess id=\"pack\" name='Pack'>"
                + Models.chainOf("<userTask id=\"weigh\" name='Weigh'/>")
                        .replaceAll("([\"'])(start|end)\\1", "\"$2Packing\"")
                + "</subProcess>";
        lab().node.deployProcess(Models.chain("locals", packing));
        String instance = lab().startProcess("locals", Map.of("total", 30));
        TaskService tasks = lab().node.engine.getTaskService();
        Task task = tasks.createTaskQuery().processInstanceId(instance).singleResult();
        String scope = runtime()
                .createExecutionQuery()
                .executionId(task.getExecutionId())
                .singleResult()
                .getParentId();
        runtime().setVariableLocal(scope, "box", 1);
        tasks.setVariableLocal(task.getId(), "grams", 2);
        runtime().setVariableLocal(task.getExecutionId(), "scale", 3);
        Variable total = new Variable("total", "integer", "30", false, null, null, null);
        Variable box = new Variable("box", "integer", "1", true, "pack", "Pack", null);
        Variable grams = new Variable("grams", "integer", "2", true, "weigh", "Weigh", null);

        assertThat(listed(instance).variables())
                .containsExactly(
                        total, box, grams, new Variable("scale", "integer", "3", true, "weigh", "Weigh", null));
        tasks.complete(task.getId());
        assertThat(listed(instance).variables())
                .as("the history can't tell at which of its token's activities scale was set")
                .containsExactly(total, box, grams, new Variable("scale", "integer", "3", true, null, null, null));
    }

    @Test
    default void variablesBeyondTheLimitAreReported() {
        Map<String, Object> values = new HashMap<>();
        IntStream.range(0, InstanceVariables.MAX_LISTED).forEach(i -> values.put("v" + (1000 + i), i));
        String instance = startWith(values);
        assertThat(listed(instance).more()).isFalse();

        runtime().setVariable(instance, "amount", 30);

        assertThat(listed(instance).more()).isTrue();
        assertThat(listed(instance).variables())
                .hasSize(InstanceVariables.MAX_LISTED)
                .extracting(Variable::name, Variable::value)
                .startsWith(tuple("amount", "30"), tuple("v1000", "0"));
    }

    @Test
    default void variablesOfAnUnknownInstanceAreEmpty() {
        assertThat(listed("' or 1 = 1 -- \uD83D\uDE00")).isEqualTo(new InstanceVariables(List.of(), false));
    }

    @Test
    @Tag("flat-cost")
    default void variablesCostTheSameBesideThoseOfOtherInstances() {
        String running = startWith(Map.of("amount", 30, "note", "x".repeat(100_000)));
        String ended = startWith(Map.of("amount", 30, "note", "x".repeat(100_000)));
        end(ended);
        String other = startWith(Map.of("amount", 30));
        for (String table : List.of("ACT_RU_VARIABLE", "ACT_HI_VARINST")) {
            String columns = (table.contains("RU") ? "TYPE_" : "VAR_TYPE_") + ", NAME_, EXECUTION_ID_, PROC_INST_ID_";
            for (int doubling = 0; doubling < 12; doubling++) {
                lab().database
                        .update(
                                "insert into %1$s (ID_, %2$s) select concat(ID_, '%3$c'), %2$s from %1$s where PROC_INST_ID_ = '%4$s'"
                                        .formatted(table, columns, 'g' + doubling, other));
            }
        }
        CountedSource counted =
                new CountedSource(lab().database.kind(), lab().database.pool());
        try (Node node = Node.start(
                lab().database,
                Node.settings(lab().server.endpoint())
                        .setSubscriberEnabled(false)
                        .setRelayEnabled(false),
                engine -> engine.setAsyncExecutorActivate(false).setDataSource(counted.source()))) {
            counted.begin(Thread.currentThread().getName()::equals);
            for (String instance : List.of(running, ended)) {
                assertThat(node.pubsub.inbox().variables(instance).variables()).hasSize(2);
            }

            assertThat(counted.end())
                    .noneMatch(statement -> statement.is("BYTEARRAY"))
                    .filteredOn(statement -> statement.is("LOCAL_"))
                    .hasSize(2)
                    .allSatisfy(statement -> assertThat(statement.cost()).isLessThan(30));
        } finally {
            List.of("ACT_RU_VARIABLE", "ACT_HI_VARINST").forEach(table -> lab().database
                    .update("delete from " + table + " where PROC_INST_ID_ = '" + other + "'"));
        }
    }
}
