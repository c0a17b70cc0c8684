package io.github.flowablepubsub.inplace;

import com.google.protobuf.ByteString;
import org.flowable.variable.api.types.ValueFields;
import org.flowable.variable.service.impl.persistence.entity.HistoricVariableInstanceEntityImpl;
import org.flowable.variable.service.impl.persistence.entity.VariableInstanceEntity;
import org.jspecify.annotations.Nullable;

/** Holds a mutable value as a variable's columns store it, so that two states of the value can be compared. */
record StoredValue(@Nullable String text, @Nullable String text2, @Nullable ByteString bytes) {

    /** Returns what the variable stores. */
    static StoredValue in(ValueFields variable) {
        byte[] bytes = variable.getBytes();
        return new StoredValue(
                variable.getTextValue(), variable.getTextValue2(), bytes == null ? null : ByteString.copyFrom(bytes));
    }

    /** Returns what the variable would store for this value. */
    static StoredValue of(Object value, VariableInstanceEntity variable) {
        Columns columns = new Columns(variable);
        variable.getType().setValue(value, columns);
        return in(columns);
    }

    /** Reads the value and stores it again. For a hash map, that can give other bytes. */
    StoredValue afterRoundTrip(VariableInstanceEntity variable) {
        Columns columns = new Columns(variable);
        columns.setTextValue(text);
        columns.setTextValue2(text2);
        columns.setBytes(bytes == null ? null : bytes.toByteArray());
        return of(variable.getType().getValue(columns), variable);
    }

    /** Columns that belong to no row. They extend a historic variable, because Flowable does not track its value. */
    private static final class Columns extends HistoricVariableInstanceEntityImpl {

        private static final long serialVersionUID = 1L;

        private byte @Nullable [] bytes;

        Columns(VariableInstanceEntity variable) {
            setName(variable.getName());
            setProcessInstanceId(variable.getProcessInstanceId());
            setScopeId(variable.getScopeId());
            setScopeType(variable.getScopeType());
        }

        @Override
        public byte @Nullable [] getBytes() {
            return bytes;
        }

        @Override
        public void setBytes(byte @Nullable [] bytes) {
            this.bytes = bytes;
        }
    }
}
