package io.github.flowablepubsub.starter;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Reads boolean properties for conditions, which run before {@link PubSubProperties} is bound. */
final class Switches {

    private Switches() {}

    /** Returns what the property binds to: spaces are ignored, {@code on} is true, and a typo stops the startup. */
    static boolean isOn(Environment environment, String name, boolean byDefault) {
        return Binder.get(environment).bind(name, Boolean.class).orElse(byDefault);
    }

    /** Returns why the plugin is off although it is enabled; Flowable's own conditions decide that. */
    static String whyOff(Environment environment) {
        for (String name : new String[] {"flowable.eventregistry.enabled", "flowable.process.enabled"}) {
            if (!environment.getProperty(name, "true").equalsIgnoreCase("true")) {
                return name + " is not true, and channels need the process engine and its event registry. Remove that"
                        + " property, or set flowable.pubsub.enabled=false";
            }
        }
        return "Flowable's process engine or event registry is not auto-configured. Add"
                + " flowable-spring-boot-starter-process, or set flowable.pubsub.enabled=false";
    }
}
