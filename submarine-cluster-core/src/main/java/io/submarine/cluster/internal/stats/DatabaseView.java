package io.submarine.cluster.internal.stats;

import org.jspecify.annotations.Nullable;

/**
 * The state of database mode, as seen by one instance.
 *
 * @param problem why the last poll of the database failed, or {@code null} if it
 * succeeded
 */
public record DatabaseView(@Nullable String problem) {

}
