package io.github.flowablepubsub.version;

import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.cfg.PackageVersion;
import com.google.gson.Gson;
import com.google.gson.reflect.TypeToken;
import io.github.flowablepubsub.Internal;
import java.util.Arrays;
import org.flowable.common.engine.api.FlowableException;

/** Turns the linkage errors of the Jackson and Gson that Spring Boot 2.7 pins into a message that names the fix. */
@Internal
public final class JsonLibraries {

    private JsonLibraries() {}

    /**
     * Checks the versions of both libraries.
     *
     * @throws FlowableException if Jackson is older than 2.15, or Gson older than 2.10
     */
    public static void requireSupported() {
        Version jackson = PackageVersion.VERSION;
        // Gson has no public version. This overload came with 2.10.
        boolean gson = Arrays.stream(Gson.class.getMethods())
                .anyMatch(method ->
                        Arrays.asList(method.getParameterTypes()).equals(Arrays.asList(String.class, TypeToken.class)));
        if (jackson.getMinorVersion() < 15 || !gson) {
            FlowableVersion.requireSupported(); // newer libraries would not help then
            throw new FlowableException(
                    "The Pub/Sub channel needs Jackson 2.15 and Gson 2.10 or later, but found Jackson "
                            + jackson + (gson ? "" : " and an older Gson")
                            + ". With Spring Boot, set the build properties jackson-bom.version and gson.version: see"
                            + " \"Spring Boot 2.7\" in docs/versions.md");
        }
    }
}
