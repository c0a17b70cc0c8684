package io.github.flowablepubsub.modelcheck.deployments;

import com.google.common.base.Splitter;
import io.github.flowablepubsub.modelcheck.Origin;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.flowable.common.engine.api.repository.EngineDeployment;

/**
 * One version of a process or case, with the file and the deployment that it came in.
 *
 * @param resource the file's name in the deployment, which may be a path
 */
record ModelVersion(Origin origin, int version, String resource, String deploymentId) {

    /**
     * Returns the models of one engine that were removed from the latest version of their file. Flowable keeps such a
     * model deployed, because it knows models only by their keys.
     */
    static Set<Origin> dropped(List<ModelVersion> versions, List<? extends EngineDeployment> deployments) {
        Map<String, Instant> times = deployments.stream()
                .filter(deployment -> deployment.getDeploymentTime() != null)
                .collect(Collectors.toMap(
                        EngineDeployment::getId,
                        deployment -> deployment.getDeploymentTime().toInstant()));
        Map<String, List<ModelVersion>> byFileName =
                versions.stream().collect(Collectors.groupingBy(one -> one.origin.file()));
        return latest(versions).stream()
                .filter(model -> byFileName.getOrDefault(model.origin.file(), List.of()).stream()
                        .anyMatch(other -> other.isOfSameFile(model) && other.isDeployedAfter(model, times)))
                .map(ModelVersion::origin)
                .collect(Collectors.toSet());
    }

    private static List<ModelVersion> latest(List<ModelVersion> versions) {
        return List.copyOf(versions.stream()
                .collect(Collectors.toMap(
                        one -> List.of(one.origin.tenantId(), one.origin.key()),
                        one -> one,
                        BinaryOperator.maxBy(Comparator.comparingInt(ModelVersion::version))))
                .values());
    }

    private boolean isDeployedAfter(ModelVersion other, Map<String, Instant> times) {
        return times.getOrDefault(deploymentId, Instant.MIN)
                .isAfter(times.getOrDefault(other.deploymentId, Instant.MAX));
    }

    /**
     * Returns whether both versions come from one file. Of the path, compares only the file name and its parent
     * directory, because Spring's absolute paths change when the application moves.
     */
    private boolean isOfSameFile(ModelVersion other) {
        return origin.tenantId().equals(other.origin.tenantId())
                && origin.file().equals(other.origin.file())
                && (directory().isEmpty()
                        || other.directory().isEmpty()
                        || directory().equals(other.directory()));
    }

    private String directory() {
        List<String> path = Splitter.onPattern("[/\\\\]").splitToList(resource);
        return path.size() < 2 ? "" : path.get(path.size() - 2);
    }
}
