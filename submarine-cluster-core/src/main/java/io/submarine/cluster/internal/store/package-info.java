/**
 * Gives the other packages of the library access to the stored entries.
 * <p>
 * {@code TransientEntries} is the client for transient entries, in which the integrations
 * store HTTP sessions and rate limits. The state machine enforces the size of each quota,
 * and {@code WriteWindow} limits the writes that each quota has in flight. Failures are
 * reported through the returned futures.
 * <p>
 * The client for the application's own entries is implemented in the public
 * {@code metadata} package. {@code MetadataTemplates} creates its template, whose
 * constructor is not part of the public API.
 * <p>
 * All classes are thread-safe and own no threads.
 */
@NullMarked
package io.submarine.cluster.internal.store;

import org.jspecify.annotations.NullMarked;
