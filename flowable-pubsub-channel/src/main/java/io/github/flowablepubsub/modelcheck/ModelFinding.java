package io.github.flowablepubsub.modelcheck;

/**
 * A place where the deployed channels, events and models do not fit together. Get the current ones from {@code PubSubInboxService}.
 * The code is stable; the wording of the three sentences is not.
 *
 * @param file name of the model or channel file
 * @param tenantId tenant of its deployment; empty for none
 * @param definitionKey key of the process, case or channel
 * @param element id of the model's element, path of the channel's option, or the channel's key
 * @param problem what does not fit
 * @param consequence what happens to messages or instances because of it
 * @param fix what to change
 */
public record ModelFinding(
        Code code,
        String file,
        String tenantId,
        String definitionKey,
        String element,
        String problem,
        String consequence,
        String fix) {

    /** The kinds of findings. */
    public enum Code {
        /** A waiting element has no correlation parameter, although its event has some. */
        MISSING_CORRELATION,
        /** A correlation parameter is not one of the event's. */
        UNKNOWN_CORRELATION_PARAMETER,
        /** A correlation value is taken as text, although it looks like an expression. */
        CONSTANT_CORRELATION_VALUE,
        /** A model or a channel names an event that has no definition. */
        UNKNOWN_EVENT,
        /** No model receives what a channel delivers. */
        NO_RECEIVER,
        /** An in or out parameter names a field that the event lacks. */
        UNKNOWN_FIELD,
        /** A send task names no outbound channel that is deployed. */
        UNKNOWN_CHANNEL,
        /** A channel option names an event, a field or a path that can't exist. */
        INEFFECTIVE_OPTION,
        /** Two elements of one instance wait for the same event and key at the same time. */
        AMBIGUOUS_RECEIVERS,
        /** A start event takes the messages that another model will wait for. */
        START_TAKES_MESSAGES
    }

    /** Returns the entry for {@code flowable.pubsub.model-check.ignore} that accepts this finding. */
    public String ignoreEntry() {
        return code + ":" + (element.equals(definitionKey) ? element : definitionKey + "/" + element);
    }

    /** Returns the finding as one line, as it is logged. */
    @Override
    public String toString() {
        String tenant = tenantId.isEmpty() ? "" : " of tenant " + tenantId;
        return code + " in " + file + tenant + ", at " + element + ": " + problem + " " + consequence + " " + fix;
    }
}
