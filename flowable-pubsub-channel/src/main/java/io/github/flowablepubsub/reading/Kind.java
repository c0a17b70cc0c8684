package io.github.flowablepubsub.reading;

/** The shape of a value in a message. */
enum Kind {
    NULL("null"),
    TEXT("text"),
    XML_TEXT("text"),
    NUMBER("a number"),
    BOOLEAN("a boolean"),
    OBJECT("an object"),
    ARRAY("an array"),
    ELEMENTS("several XML elements");

    final String description;

    Kind(String description) {
        this.description = description;
    }
}
