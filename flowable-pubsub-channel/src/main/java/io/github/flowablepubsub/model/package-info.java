/**
 * Tells what an element of a process or case waits for. Delivery, the timer hold, the model check and the console all
 * ask here, so that they agree.
 *
 * <ul>
 *   <li>Which event it awaits: {@code Bpmn.event}, {@code Bpmn.receiver} and {@code Cmmn}
 *   <li>Whether it interrupts: {@code Bpmn.interrupts}
 *   <li>Its correlation parameters: {@code Extensions.correlation}, whose values {@code KeyGuesses} guesses
 *   <li>Whether a channel serves it: {@code ChannelCoverage}
 * </ul>
 *
 * <p>These classes run no query and evaluate no expression. The sub-package {@code definitions} loads the models.
 */
@NullMarked
package io.github.flowablepubsub.model;

import org.jspecify.annotations.NullMarked;
