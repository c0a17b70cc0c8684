package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The query behind {@link Relatives}, and the updates of {@link Suspicion}. */
@Internal
public interface CopyMapper {

    /**
     * Returns a row and the rows that are related to it. A row is listed once for each {@link Relative.Kind} that it has.
     *
     * @param id 0 for a message that is not stored
     */
    List<Relative> related(
            long id, @Nullable String key, String tenant, Collection<String> events, Relatives.Reach reach);

    /** Sets a row's {@code COPY_OF_} and {@code ENTERED_AS_}. */
    void link(long id, @Nullable Long original, @Nullable Long entry);

    /** Records that the real message of an entered one has come. */
    void closeEntry(long id);
}
