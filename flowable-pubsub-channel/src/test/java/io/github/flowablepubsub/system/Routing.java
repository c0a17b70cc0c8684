package io.github.flowablepubsub.system;

/** How a test channel finds the receivers of its messages. */
enum Routing {
    /** By the event registry's subscriptions, in the processes of {@link Receiver}. */
    EVENTS,
    /** By message name and business key, in the process of {@link MessageModel}. */
    BPMN_MESSAGES,
    /** By the bean and in the processes of {@link LookupModel}. */
    LOOKUP
}
