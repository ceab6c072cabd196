package io.submarine.cluster.metadata;

/**
 * A stored value with its key and versions.
 *
 * @param key the key
 * @param value the value
 * @param createRevision the revision of the change that created the entry
 * @param modRevision the revision of the change that stored this value; comparable with
 * the revisions of watches and events
 * @param version the number of times that the entry was stored, from 1; starts again at 1
 * when the key is deleted and created again
 * @param leaseId the lease that the entry is bound to; 0 for none
 * @param <T> the type of the value
 */
public record MetadataEntry<T>(String key, T value, long createRevision, long modRevision, long version, long leaseId) {

}
