package io.github.flowablepubsub.pipelining;

import io.github.flowablepubsub.Internal;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A query that a delivery will probably make.
 *
 * @param parameter null for a query by id, which asks for the id of the entity that the read before it finds
 * @param untouched whether none of the application's code can have run since the read was expected
 */
@Internal
public record ExpectedRead(String statement, @Nullable Object parameter, BooleanSupplier untouched) {}
