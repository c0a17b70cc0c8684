package io.github.flowablepubsub.reading;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Refuses JSON in which an object has a member twice, unless both have the same single value. Parsers disagree on which
 * one counts. This visitor checks a whole body; {@link Selection} and {@link TreeBuilder} check only what is read.
 */
final class UniqueNames extends TreeVisitor {

    /** The members of each open object. Objects and arrays have values that equal no other. */
    private final Deque<Map<String, Object>> open = new ArrayDeque<>();

    private final LongConsumer checkTokens;

    /** {@code checkTokens} gets the number of tokens so far, and throws to bound the memory. */
    UniqueNames(Limits limits, LongConsumer checkTokens) {
        super(limits);
        this.checkTokens = checkTokens;
    }

    static UnreadableException repeated(String name) {
        String member = MessagePaths.isIdentifier(name) ? "the member " + name : "a member";
        return new UnreadableException(target -> "The body has " + member + " twice, and either value may be meant; fix"
                + " the " + target.or(", and edit this message"));
    }

    @Override
    void onBegin(@Nullable String name, Kind kind) {
        add(name, Object::new);
        open.push(new HashMap<>());
    }

    @Override
    void onEnd() {
        checkTokens.accept(tokens());
        open.pop();
    }

    @Override
    void onScalar(@Nullable String name, Kind kind, Supplier<String> text) {
        add(name, () -> Map.entry(kind, text.get()));
    }

    private void add(@Nullable String name, Supplier<Object> value) {
        checkTokens.accept(tokens());
        if (name != null) {
            open.element().merge(name, value.get(), (first, second) -> {
                if (!first.equals(second)) {
                    throw repeated(name);
                }
                return first;
            });
        }
    }
}
