package io.github.flowablepubsub.channel;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import io.github.flowablepubsub.reading.ByteOrderMark;
import java.nio.charset.StandardCharsets;
import org.flowable.common.engine.api.FlowableIllegalArgumentException;
import org.flowable.eventregistry.impl.persistence.entity.EventResourceEntity;
import org.flowable.eventregistry.impl.util.CommandContextUtil;

/** Prepares the files of a new deployment for Flowable, which refuses a byte-order mark and names neither file nor line. */
final class DefinitionFiles {
    private DefinitionFiles() {}

    static void prepare(EventResourceEntity file) {
        boolean channel = file.getName().endsWith(".channel");
        if (channel || file.getName().endsWith(".event")) {
            file.setBytes(ByteOrderMark.strip(file.getBytes()));
        }
        if (channel) {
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

    /** Its mapper may be more lenient. */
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
