package io.submarine.cluster.metadata;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * An entry in the key-value store, consisting of a key, a value and versioning
 * information. A <em>revision</em> is a cluster-wide number that increases with every
 * change, whereas the <em>version</em> counts the writes to this entry only.
 *
 * @param key the key of the entry
 * @param value the deserialized value
 * @param createRevision the revision at which the entry was created
 * @param modRevision the revision at which this value was written. It can be compared
 * with the revisions reported by watches and events
 * @param version the number of times that the entry has been written, starting at 1. The
 * version restarts at 1 if the key is deleted and created again
 * @param leaseId the ID of the lease that the entry is attached to, or 0 if there is none
 * @param expiresAt when the time to live of the entry elapses, according to the system
 * clock of the Raft leader at the write that set it. The time can be in the past, because
 * the {@linkplain WriteOptions#expireAfter deletion can be late}. The time is
 * {@code null} if the entry has no time to live, which includes an entry with a lease
 * @param <T> the value type
 */
public record MetadataEntry<T>(String key, T value, long createRevision, long modRevision, long version, long leaseId,
		@Nullable Instant expiresAt) {

}
