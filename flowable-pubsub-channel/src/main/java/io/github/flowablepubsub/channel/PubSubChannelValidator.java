package io.github.flowablepubsub.channel;

import io.github.flowablepubsub.Internal;
import java.util.ArrayList;
import java.util.List;
import org.flowable.common.engine.api.FlowableIllegalArgumentException;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.eventregistry.impl.persistence.deploy.Deployer;
import org.flowable.eventregistry.impl.persistence.entity.EventDeploymentEntity;
import org.flowable.eventregistry.json.converter.ChannelJsonConverter;
import org.flowable.eventregistry.json.converter.ChannelValidator;
import org.flowable.eventregistry.json.converter.FlowableEventJsonException;
import org.flowable.eventregistry.model.ChannelModel;
import org.jspecify.annotations.Nullable;

/**
 * Makes the deployment of a {@code .channel} file of type {@code pubsub} fail when {@link ChannelConfigReader} refuses it. Other
 * channels pass untouched.
 *
 * <p>Flowable reads deployed files again at each start, also those that the app has renamed or deleted since. One that is refused
 * then (a property has gone, the plugin is another version) must not keep the app from starting: the channel is disabled. To tell
 * the two apart, this is the first of Flowable's deployers, too.
 *
 * @param reader null when the plugin is switched off: then every channel is taken, and disabled
 */
@Internal
public record PubSubChannelValidator(@Nullable ChannelConfigReader reader) implements ChannelValidator, Deployer {

    private static final String DEPLOYED_BEFORE = "flowable-pubsub.deployed-before";

    /**
     * Teaches Flowable's converter the type {@code pubsub}. This validator becomes the first one: Flowable's own stops at the
     * first problem, has other words for it, and takes a placeholder in {@code deserializerType} for a type. May be called
     * again, by any instance: the newest one stays.
     */
    public void addTo(ChannelJsonConverter converter) {
        converter.addInboundChannelModelClass(PubSubInboundChannelModel.TYPE, PubSubInboundChannelModel.class);
        converter.addOutboundChannelModelClass(PubSubInboundChannelModel.TYPE, PubSubOutboundChannelModel.class);
        List<ChannelValidator> validators = new ArrayList<>(converter.getValidators());
        validators.removeIf(PubSubChannelValidator.class::isInstance);
        validators.add(0, this);
        converter.setValidators(validators);
    }

    @Override
    public void deploy(EventDeploymentEntity deployment) {
        Context.getCommandContext().addAttribute(DEPLOYED_BEFORE, !deployment.isNew());
        if (deployment.isNew() && deployment.getResources() != null) {
            deployment.getResources().values().forEach(DefinitionFiles::prepare);
        }
    }

    /** Whether Flowable reads a deployment of an earlier time right now. */
    static boolean isDeployedBefore() {
        CommandContext command = Context.getCommandContext();
        return command != null && Boolean.TRUE.equals(command.getAttribute(DEPLOYED_BEFORE));
    }

    /**
     * @throws FlowableEventJsonException with the message of {@link ChannelConfigReader#read}: the converter would wrap any other
     *     exception and hide it
     */
    @Override
    public void validateChannel(ChannelModel channelModel) {
        if (!(channelModel instanceof PubSubChannelModel channel)) {
            return;
        } else if (reader == null) {
            channel.disable("the plugin is switched off");
            return;
        }
        try {
            channel.readWith(reader);
        } catch (FlowableIllegalArgumentException e) {
            if (!isDeployedBefore()) {
                throw new FlowableEventJsonException(e.getMessage(), e);
            }
            channel.disable(String.valueOf(e.getMessage()));
        }
    }

    /** A channel of this plugin, inbound or outbound. */
    interface PubSubChannelModel {

        /** Reads the file, and keeps what it says. */
        void readWith(ChannelConfigReader reader);

        /** Keeps the channel known, and the app running, when the file can't be used. */
        void disable(String why);
    }
}
