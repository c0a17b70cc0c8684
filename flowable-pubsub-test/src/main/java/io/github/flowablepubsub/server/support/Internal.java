package io.github.flowablepubsub.server.support;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a type of the test kit that is public only because another package needs it. The type may change in any
 * release. The kit is built before the channel, and so can't use the channel's annotation of this name.
 */
@Documented
@Retention(RetentionPolicy.CLASS)
@Target(ElementType.TYPE)
@Internal
public @interface Internal {}
