package io.github.flowablepubsub.channel;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.reading.ByteOrderMark;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.flowable.common.engine.api.FlowableIllegalArgumentException;
import org.flowable.eventregistry.api.EventDeployment;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.EventRepositoryServiceImpl;
import org.flowable.eventregistry.impl.persistence.entity.EventResourceEntity;
import org.flowable.eventregistry.impl.repository.EventDeploymentBuilderImpl;
import org.flowable.eventregistry.impl.util.CommandContextUtil;

/**
 * Strips byte-order marks from the files of a new deployment and checks their JSON syntax. Flowable refuses such a
 * mark, and its errors name neither file nor line.
 */
@Internal
public final class DefinitionFiles {
    private DefinitionFiles() {}

    /**
     * Installs a repository service that strips byte-order marks, unless the application has its own. Duplicate
     * filtering compares the files with the stored ones before any deployer runs, so the marks must be gone by then.
     */
    public static void stripMarksEarly(EventRegistryEngineConfiguration registry) {
        if (registry.getEventRepositoryService().getClass() != EventRepositoryServiceImpl.class) {
            return;
        }
        registry.setEventRepositoryService(new EventRepositoryServiceImpl(registry) {
            @Override
            public EventDeployment deploy(EventDeploymentBuilderImpl builder) {
                Map<String, EventResourceEntity> files = builder.getDeployment().getResources();
                if (files != null) {
                    files.values().forEach(DefinitionFiles::stripMark);
                }
                return super.deploy(builder);
            }
        });
    }

    private static void stripMark(EventResourceEntity file) {
        if (file.getName().endsWith(".channel") || file.getName().endsWith(".event")) {
            file.setBytes(ByteOrderMark.strip(file.getBytes()));
        }
    }

    static void prepare(EventResourceEntity file) {
        stripMark(file);
        if (file.getName().endsWith(".channel")) {
            checkSyntax(file.getName(), new String(file.getBytes(), StandardCharsets.UTF_8));
        }
    }

    private static void checkSyntax(String name, String text) {
        if (!text.replace("\0", "").contains(PubSubInboundChannelModel.TYPE)) {
            return;
        }
        try {
            ChannelConfigReader.MAPPER
                    .reader()
                    .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .readTree(text);
        } catch (JsonProcessingException e) {
            if (!flowableAccepts(text)) {
                JsonLocation at = e.getLocation();
                String where = at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
                String problem = text.contains("\0") ? "save it as UTF-8" : e.getOriginalMessage();
                throw new FlowableIllegalArgumentException(
                        "Channel file " + name + " is not valid JSON" + where + ": " + problem, e);
            }
        }
    }

    /** Returns whether Flowable can parse the channel file; its mapper may be more lenient than the plugin's. */
    private static boolean flowableAccepts(String text) {
        try {
            return CommandContextUtil.getEventRegistryConfiguration()
                            .getChannelJsonConverter()
                            .convertToChannelModel(text)
                    != null;
        } catch (RuntimeException refused) {
            return false;
        }
    }
}
