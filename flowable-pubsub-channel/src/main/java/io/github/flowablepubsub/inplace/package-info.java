/**
 * Saves what an action changes in place in a returned value or task. <b>This package only serves the deprecated
 * {@code Delivery.to} and {@code Delivery.of}, and is frozen:</b> keep its behaviour and its tests, and add no rule.
 * The answer to a further case is {@code Delivery.toInstance} or {@code Delivery.withoutInstance}.
 *
 * <ul>
 *   <li>{@code ChangesInPlace} is the only entry, through the interface {@code InPlaceSaver}.
 *   <li>{@code HeldValues} saves lists, JSON nodes and other values of variables.
 *   <li>{@code HeldEntities} saves tasks and other entities.
 *   <li>{@code WriteBacks} checks that no savepoint has undone what those two have saved.
 * </ul>
 */
@NullMarked
package io.github.flowablepubsub.inplace;

import org.jspecify.annotations.NullMarked;
