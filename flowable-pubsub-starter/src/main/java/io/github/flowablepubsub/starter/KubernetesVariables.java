package io.github.flowablepubsub.starter;

import java.util.regex.Pattern;

/**
 * Recognizes the environment variables that Kubernetes sets for each service. If a service's name begins with
 * {@code flowable-pubsub}, they look like the plugin's properties.
 */
final class KubernetesVariables {

    private static final Pattern NAME_AND_VALUE = Pattern.compile(
            "(?i).*_(SERVICE_HOST=|SERVICE_PORT(_\\w+)?=|PORT_\\d+_(TCP|UDP|SCTP)(_\\w+)?=|PORT=(tcp|udp|sctp)://).*");

    private KubernetesVariables() {}

    /** Accepts the name of a variable, or that of the property which Spring has derived from it. */
    static boolean isOfService(String name, String value) {
        return NAME_AND_VALUE.matcher(name.replace('.', '_') + "=" + value).matches();
    }
}
