package io.github.flowablepubsub.reading;

import io.github.flowablepubsub.Internal;
import java.util.Objects;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/** Applies the application's JsonPayloadValueTransformer. */
@Internal
public final class ValueTransformer {
    @FunctionalInterface
    interface Conversion {
        @Nullable
        Object apply(EventPayload field, Object node);
    }

    private final Conversion custom;
    private final Conversion stock;

    ValueTransformer(Conversion custom, Conversion stock) {
        this.custom = custom;
        this.stock = stock;
    }

    /**
     * Converts a value with the application's transformer. If the result equals Flowable's default, which reads an
     * invalid number as 0, the value is converted exactly instead.
     */
    @Nullable
    Object read(String eventKey, EventPayload field, Value value) {
        Object node = value.json().get();
        if (!FlowableJson.isNode(node)) {
            return FieldTypes.read(eventKey, field, value);
        }
        Object result = custom.apply(field, node);
        return isStockResult(field, node, result)
                ? FieldTypes.read(eventKey, field, new Value(value.kind(), value.text(), () -> node))
                : result;
    }

    private boolean isStockResult(EventPayload field, Object node, @Nullable Object result) {
        try {
            return FieldTypes.isStandard(field.getType()) && Objects.equals(result, stock.apply(field, node));
        } catch (RuntimeException stockHasNoResult) {
            return false;
        }
    }
}
