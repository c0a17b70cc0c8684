package io.github.flowablepubsub.channel;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.reading.ByteOrderMark;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Function;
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
        EventRegistryEngineConfiguration registry = CommandContextUtil.getEventRegistryConfiguration();
        String name = file.getName();
        if (name.endsWith(".event")) {
            checkSyntax("Event file " + name, text(file), registry.getEventJsonConverter()::convertToEventModel);
        } else if (name.endsWith(".channel") && text(file).replace("\0", "").contains(PubSubInboundChannelModel.TYPE)) {
            checkSyntax("Channel file " + name, text(file), registry.getChannelJsonConverter()::convertToChannelModel);
        }
    }

    private static String text(EventResourceEntity file) {
        return new String(file.getBytes(), StandardCharsets.UTF_8);
    }

    private static void checkSyntax(String file, String text, Function<String, ?> flowable) {
        try {
            ChannelConfigReader.MAPPER
                    .reader()
                    .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .readTree(text);
        } catch (JsonProcessingException e) {
            if (!accepts(flowable, text)) {
                JsonLocation at = e.getLocation();
                String where = at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
                String problem = text.contains("\0") ? "save it as UTF-8" : e.getOriginalMessage();
                throw new FlowableIllegalArgumentException(file + " is not valid JSON" + where + ": " + problem, e);
            }
        }
    }

    /** Returns whether Flowable can parse the file; its mapper may be more lenient than the plugin's. */
    private static boolean accepts(Function<String, ?> flowable, String text) {
        try {
            return flowable.apply(text) != null;
        } catch (RuntimeException refused) {
            return false;
        }
    }
}
