package io.github.flowablepubsub.channel;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Utf8;
import io.github.flowablepubsub.reading.JsonFiles;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.flowable.eventregistry.api.EventDeployment;
import org.flowable.eventregistry.impl.cmd.DeployCmd;
import org.flowable.eventregistry.impl.persistence.entity.EventDeploymentEntity;
import org.flowable.eventregistry.impl.persistence.entity.EventDeploymentEntityImpl;
import org.flowable.eventregistry.impl.persistence.entity.EventResourceEntity;
import org.flowable.eventregistry.impl.persistence.entity.EventResourceEntityImpl;
import org.flowable.eventregistry.impl.repository.EventDeploymentBuilderImpl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flowable's deploy command, with a duplicate filter that recognizes the Windows-1252 files which earlier releases
 * stored as UTF-8. Spring Boot deploys an application's files at each start-up, so unchanged files would otherwise
 * count as a new deployment, and be refused.
 */
@SuppressWarnings("serial")
final class Windows1252Duplicates extends DeployCmd<EventDeployment> {

    private static final Logger log = LoggerFactory.getLogger(Windows1252Duplicates.class);

    private final Predicate<EventResourceEntity> isDefinition;

    Windows1252Duplicates(EventDeploymentBuilderImpl builder, Predicate<EventResourceEntity> isDefinition) {
        super(builder);
        this.isDefinition = isDefinition;
    }

    @Override
    protected boolean deploymentsDiffer(EventDeploymentEntity deployment, EventDeploymentEntity saved) {
        if (!super.deploymentsDiffer(deployment, saved)) {
            return false;
        } else if (deployment.getResources() == null) {
            return true;
        }
        EventDeploymentEntity converted = new EventDeploymentEntityImpl();
        List<String> names = new ArrayList<>();
        for (EventResourceEntity file : deployment.getResources().values()) {
            if (isDefinition.test(file) && !Utf8.isWellFormed(file.getBytes())) {
                names.add(file.getName());
                converted.addResource(asStored(file));
            } else {
                converted.addResource(file);
            }
        }
        if (super.deploymentsDiffer(converted, saved)) {
            return true;
        }
        names.forEach(name -> log.warn(
                "File {} {}. It stays deployed, but the next change of its deployment will be refused",
                name,
                JsonFiles.NOT_UTF8));
        return false;
    }

    /** Stored format: each byte that is not UTF-8 was read as Windows-1252, and a byte-order mark was dropped. */
    private static EventResourceEntity asStored(EventResourceEntity file) {
        CharsetDecoder utf8 = UTF_8.newDecoder();
        ByteBuffer bytes = ByteBuffer.wrap(file.getBytes());
        CharBuffer text = CharBuffer.allocate(bytes.remaining());
        while (utf8.decode(bytes, text, true).isError()) {
            text.put(new String(new byte[] {bytes.get()}, Charset.forName("windows-1252")));
        }
        EventResourceEntity stored = new EventResourceEntityImpl();
        stored.setName(file.getName());
        stored.setBytes(text.flip().toString().replaceFirst("^\uFEFF", "").getBytes(UTF_8));
        return stored;
    }
}
