package io.github.flowablepubsub.channel;

import com.google.common.base.Strings;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.model.definitions.PluginDeployer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.flowable.common.engine.api.FlowableIllegalArgumentException;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.eventregistry.impl.persistence.entity.EventDeploymentEntity;
import org.flowable.eventregistry.json.converter.ChannelJsonConverter;
import org.flowable.eventregistry.json.converter.ChannelValidator;
import org.flowable.eventregistry.json.converter.FlowableEventJsonException;
import org.flowable.eventregistry.model.ChannelModel;
import org.jspecify.annotations.Nullable;

/**
 * Fails the deployment of a {@code .channel} file of type {@code pubsub} that {@link ChannelConfigReader} refuses.
 * Other channels pass untouched.
 *
 * <p>Flowable rereads all deployed files at each start, including those that the application has since renamed or
 * deleted. If such a file is refused, as after a property was removed or the plugin was upgraded, its channel is
 * disabled and the application still starts. To tell new deployments from stored ones, this class is also Flowable's
 * first deployer.
 *
 * @param reader null if the plugin is switched off; every channel is then accepted and disabled
 */
@Internal
public record PubSubChannelValidator(@Nullable ChannelConfigReader reader) implements ChannelValidator, PluginDeployer {

    private static final String DEPLOYED_BEFORE = "flowable-pubsub.deployed-before";

    /**
     * Registers the channel type {@code pubsub} with Flowable's converter, and puts this validator ahead of Flowable's
     * own. Flowable's validator stops at the first problem, uses different wording, and mistakes a placeholder in
     * {@code deserializerType} for a type. Replaces any {@code PubSubChannelValidator} that was added earlier.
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
            deployment
                    .getResources()
                    .values()
                    .forEach(file -> DefinitionFiles.prepare(file, Strings.nullToEmpty(deployment.getTenantId())));
        }
    }

    /** Returns whether Flowable is rereading a stored deployment, as opposed to deploying a new one. */
    static boolean isDeployedBefore() {
        CommandContext command = Context.getCommandContext();
        return command != null && Boolean.TRUE.equals(command.getAttribute(DEPLOYED_BEFORE));
    }

    /**
     * Validates a channel of type {@code pubsub}; an invalid channel of a stored deployment is disabled instead of
     * refused.
     *
     * @throws FlowableEventJsonException with the message of {@link ChannelConfigReader#read}, because the converter
     *     would wrap and hide any other exception
     */
    @Override
    public void validateChannel(ChannelModel channelModel) {
        if (!(channelModel instanceof PubSubChannelModel channel)) {
            return;
        } else if (reader == null) {
            channel.disable("the plugin is switched off");
            return;
        }
        Optional<String> unreadable = BrokenFiles.problemOf(channel.file());
        if (unreadable.isPresent() && isDeployedBefore()) {
            channel.disable(unreadable.get());
            return;
        }
        try {
            channel.readWith(reader);
        } catch (FlowableIllegalArgumentException e) {
            if (!isDeployedBefore()) {
                throw new FlowableEventJsonException(e.getMessage() + DefinitionFiles.origin(channelModel.getKey()), e);
            }
            channel.disable(String.valueOf(e.getMessage()));
        }
    }

    /** A channel of this plugin, inbound or outbound. */
    public interface PubSubChannelModel {

        Map<String, @Nullable Object> file();

        /** Validates the channel's file, and keeps the resulting configuration. */
        void readWith(ChannelConfigReader reader);

        /**
         * Disables a channel whose file is unusable, instead of failing. The channel stays deployed, and the
         * application keeps running.
         */
        void disable(String why);
    }
}
