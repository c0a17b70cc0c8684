/**
 * Reads the deployed processes, cases, events and channels. A grown database holds thousands of versions, and some
 * can't be read any more. Use these classes instead of Flowable's services:
 *
 * <ul>
 *   <li>{@code LatestDefinitions}, because on MySQL Flowable reads all versions of a key once for each of them.
 *   <li>{@code StoredProcesses} and {@code StoredCases}, because Flowable loads the model with a definition, or with an
 *       execution's current flow element, and throws if any file of the deployment is broken.
 *   <li>{@code StoredEvents}, because Flowable also starts the channels of the event's deployment, even replaced ones.
 * </ul>
 *
 * <p>They return no model for an unreadable definition. {@code UnreadableDefinitions} logs it once, and lets a failure
 * of the database pass, so add no catch of your own.
 *
 * <p><b>Code that decides what a delivery does reads processes and cases through Flowable.</b> It must fail if the
 * model is unreadable, so that the message is kept. For example, an unreadable start event must not pass for one that
 * is not unique.
 */
@NullMarked
package io.github.flowablepubsub.model.definitions;

import org.jspecify.annotations.NullMarked;
