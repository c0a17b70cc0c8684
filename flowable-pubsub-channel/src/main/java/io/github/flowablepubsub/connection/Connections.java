package io.github.flowablepubsub.connection;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelConfig.ConnectionSettings;
import io.github.flowablepubsub.channel.DelegateExpressions;
import io.github.flowablepubsub.store.Ownership;
import org.jspecify.annotations.Nullable;

/**
 * Selects the endpoint and credentials with which each channel reaches Pub/Sub. An emulator overrides both. Thread
 * safe.
 */
@Internal
public final class Connections {

    private final PubSubConnection app;
    private final @Nullable String subscriberEndpoint;
    private final @Nullable String publisherEndpoint;
    private final ChannelCredentials credentials;
    private final AutoCreate autoCreate;
    private final DelegateExpressions beans;
    private final Ownership ownership;

    public Connections(ConnectionSetup setup, DelegateExpressions beans) {
        this.app = setup.app();
        this.subscriberEndpoint = setup.subscriberEndpoint();
        this.publisherEndpoint = setup.publisherEndpoint();
        this.credentials = new ChannelCredentials(app.credentials(), setup.defaultCredentials(), beans);
        this.autoCreate = new AutoCreate(app, setup.autoCreate(), setup.autoCreateTopics());
        this.beans = beans;
        this.ownership = new Ownership(app.projectId(), app.emulatorHost());
    }

    public Ownership ownership() {
        return ownership;
    }

    /** Has a channel's topic recorded before its first send, so that every later copy of the database knows it. */
    public void wantTopic(String topic) {
        ownership.want(app.fullTopicName(topic));
    }

    public DelegateExpressions beans() {
        return beans;
    }

    public AutoCreate autoCreate() {
        return autoCreate;
    }

    /** Returns whether all channels use an emulator, as they do in local mode and with the test kit. */
    public boolean usesEmulator() {
        return app.emulatorHost() != null;
    }

    public PubSubConnection inbound(String channelKey, @Nullable ConnectionSettings settings) {
        return of(channelKey, settings, subscriberEndpoint);
    }

    public PubSubConnection outbound(String channelKey, @Nullable ConnectionSettings settings) {
        return of(channelKey, settings, publisherEndpoint);
    }

    private PubSubConnection of(
            String channelKey, @Nullable ConnectionSettings settings, @Nullable String ofDirection) {
        if (usesEmulator()) {
            return app;
        }
        String endpoint = ofDirection == null ? app.endpoint() : ofDirection;
        if (settings != null && settings.endpoint() != null) {
            endpoint = settings.endpoint();
        }
        String expression = settings == null ? null : settings.credentialsDelegateExpression();
        return new PubSubConnection(app.projectId(), null, endpoint, credentials.of(channelKey, expression));
    }
}
