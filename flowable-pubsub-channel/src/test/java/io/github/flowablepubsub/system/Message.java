package io.github.flowablepubsub.system;

import java.util.Map;

/** A message to publish. A publisher's resend has a name of its own and the content of the first one. */
record Message(String name, Content content, Fault fault) {
    /** The attribute that has the name, by which the store hook and the dead-letter topic know a message. */
    static final String NAME = "name";

    Map<String, String> attributes(Content current) {
        return Map.of(NAME, name, "ref", current.ref(), RenamedFilterAttribute.attributeOf(this), "shop");
    }

    @Override
    public String toString() {
        return name + " (" + content + (fault == Fault.NONE ? "" : " " + fault) + ")";
    }
}
