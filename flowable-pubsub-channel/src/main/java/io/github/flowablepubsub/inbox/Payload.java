package io.github.flowablepubsub.inbox;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** @deprecated use {@link InboxContent} */
@Deprecated
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Payload(@Nullable String text, byte @Nullable [] bytes) {

    public static Payload of(byte[] body) {
        InboxContent content = InboxContent.of(body, Map.of());
        return new Payload(content.text(), content.bytes());
    }

    public byte[] toBytes() {
        return new InboxContent(text, bytes, "{}").body();
    }
}
