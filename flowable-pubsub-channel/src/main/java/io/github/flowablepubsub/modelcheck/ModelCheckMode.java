package io.github.flowablepubsub.modelcheck;

/** What the model check does with its findings. */
public enum ModelCheckMode {
    /**
     * A deployment that brings a new error is refused. Errors of the files that are already deployed are logged and
     * reported, and the plugin starts. This is the default.
     */
    REFUSE,
    /** Findings are logged and reported. Every deployment is accepted, and the plugin starts. */
    WARN,
    /**
     * Errors make the plugin's start-up fail. A deployment is also rejected if it changes a model's id while the model
     * with the old id still starts on the same event. Other errors of later deployments are only logged and reported.
     */
    FAIL,
    /** The models are not checked at start-up or after a deployment. */
    OFF
}
