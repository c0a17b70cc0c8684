package io.github.flowablepubsub.reading;

import io.github.flowablepubsub.Internal;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Collection;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.variable.service.impl.persistence.entity.TransientVariableInstance;

/**
 * Rejects values of {@code json} fields that would not survive as process variables. The engine limits the nesting
 * depth of a variable, and by default loads decimals as doubles.
 */
@Internal
public final class JsonVariables {
    private static final String PROBE = "1.123456789012345678";

    private JsonVariables() {}

    /** Refuses a JSON field that is too deep to store, or has a number that the process would see rounded. */
    public static void requireExact(
            Collection<EventPayloadInstance> fields, EventRegistryEngineConfiguration registry) {
        for (EventPayloadInstance field : fields) {
            Object value = field.getValue();
            if (value == null || !FlowableJson.isNode(value)) {
                continue;
            }
            if (FlowableJson.isTooDeep(value)) {
                throw new UnreadableException(target -> "Field " + field.getDefinitionName() + " is nested more than "
                        + FlowableJson.MAX_DEPTH + " levels deep, which Flowable can't store, whatever"
                        + " consumer.limits.maxDepth allows. Fix the " + target.or(", or map a part of the value"));
            } else if (FlowableJson.anyDecimal(value, JsonVariables::exceedsDouble) && engineRounds(registry)) {
                throw new UnreadableException("Field " + field.getDefinitionName()
                        + " has a number with more digits than a double, which the process engine would round."
                        + " Enable USE_BIG_DECIMAL_FOR_FLOATS on the engine's ObjectMapper, or replace the field by"
                        + " fields for the values that the process needs, with the number as a string");
            }
        }
    }

    private static boolean exceedsDouble(BigDecimal number) {
        double nearest = number.doubleValue();
        int digits = number.stripTrailingZeros().precision();
        return !Double.isFinite(nearest)
                || (BigDecimal.valueOf(nearest).compareTo(number) != 0
                        && new BigDecimal(nearest)
                                        .round(new MathContext(digits))
                                        .compareTo(number)
                                != 0);
    }

    private static boolean engineRounds(EventRegistryEngineConfiguration registry) {
        if (!(registry.getEngineConfigurations().get(EngineConfigurationConstants.KEY_PROCESS_ENGINE_CONFIG)
                instanceof ProcessEngineConfigurationImpl engine)) {
            return false;
        }
        var stored = new TransientVariableInstance("probe", null) {
            @Override
            public String getTextValue() {
                return PROBE;
            }
        };
        var json = engine.getVariableTypes().getVariableType("json");
        return json != null && !PROBE.equals(String.valueOf(json.getValue(stored)));
    }
}
