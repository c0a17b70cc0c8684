/**
 * Saves a delivery round trips to PostgreSQL, whose driver sends all statements of one prepared text at
 * once. The statements stay Flowable's own. See docs/contributing/decisions/0013-pipelining.md.
 *
 * <ul>
 *   <li>{@code Pipeline} is what a delivery calls. It does nothing in any other command.
 *   <li>{@code PipelineInterceptor} gives a delivery's session a {@code PipelinedExecutor}.
 *   <li>{@code DeferredWrites} sends a flush, which {@code FlushListener} delimits. {@code BulkInserts} keeps its costliest SQL.
 *   <li>{@code Prefetch} sends reads early, and {@code TriggerReads} knows which ones a trigger will make.
 *   <li>{@code AppCode} tells where the application could see a difference.
 *   <li>{@code Batches} runs the joined statements.
 * </ul>
 */
@NullMarked
package io.github.flowablepubsub.pipelining;

import org.jspecify.annotations.NullMarked;
