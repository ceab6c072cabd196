/**
 * Keeps local Spring caches from serving what another instance has changed. For the
 * caches in {@code submarine.cluster.caches}, each {@code CacheManager} bean returns a
 * {@code SharedCache}. That reports changes to {@code CacheEvictions}, which publishes
 * them as events and applies those of others. Values never leave a process.
 * <p>
 * No call of a cache waits for the cluster, or fails because of it.
 */
@NullMarked
package io.submarine.cluster.bridge.cache;

import org.jspecify.annotations.NullMarked;
