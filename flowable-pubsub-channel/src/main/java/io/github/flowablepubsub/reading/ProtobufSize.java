package io.github.flowablepubsub.reading;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Checks binary Protobuf against the limits before it is parsed: the library builds the whole message. */
final class ProtobufSize {

    /** The token cost of an unknown field, which the Protobuf library keeps in several lists. */
    private static final int TOKENS_OF_UNKNOWN_FIELD = 6;

    private final CodedInputStream in;
    private final Limits limits;
    private long tokens;

    private ProtobufSize(byte[] body, Limits limits) {
        this.in = CodedInputStream.newInstance(body);
        this.limits = limits;
    }

    static void check(byte[] body, Descriptor type, Limits limits) throws IOException {
        new ProtobufSize(body, limits).message(type, 1);
    }

    private void message(@Nullable Descriptor type, int depth) throws IOException {
        limits.checkDepth(depth);
        count(2);
        for (int tag = in.readTag();
                tag != 0 && WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_END_GROUP;
                tag = in.readTag()) {
            FieldDescriptor field = type == null ? null : type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            count(field == null ? TOKENS_OF_UNKNOWN_FIELD : 2);
            int wireType = WireFormat.getTagWireType(tag);
            if (wireType == WireFormat.WIRETYPE_START_GROUP) {
                message(
                        field != null && field.getType() == FieldDescriptor.Type.GROUP ? field.getMessageType() : null,
                        depth + 1);
            } else if (field != null && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                delimited(field, depth);
            } else {
                in.skipField(tag);
            }
        }
    }

    private void delimited(FieldDescriptor field, int depth) throws IOException {
        if (field.getType() == FieldDescriptor.Type.STRING) {
            in.readStringRequireUtf8(); // proto2 would replace malformed bytes silently
            return;
        }
        int outer = in.pushLimit(in.readRawVarint32());
        if (field.getType() == FieldDescriptor.Type.MESSAGE) {
            message(field.getMessageType(), depth + 1);
        }
        while (field.isPackable() && !in.isAtEnd()) {
            count(1);
            in.skipField(field.getLiteType().getWireType());
        }
        in.skipRawBytes(in.getBytesUntilLimit());
        in.popLimit(outer);
    }

    private void count(int more) {
        tokens += more;
        limits.checkTreeTokens(tokens);
    }
}
