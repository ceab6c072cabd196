/**
 * Prevents local Spring caches from serving values that another instance has changed.
 * Each {@code CacheManager} bean is proxied to return a {@code SharedCache} for the
 * caches listed in {@code submarine.cluster.caches}. A {@code SharedCache} reports
 * changes to {@code CacheEvictions}, which publishes them as cluster events and applies
 * the evictions from other instances. Cached values are never sent to other instances.
 * <p>
 * Evictions are published and applied on background threads, so a cache operation never
 * waits for the cluster and never fails because of the cluster. Inside a database
 * transaction, an eviction is also stored in the outbox, so that it survives a crash.
 */
@NullMarked
package io.submarine.cluster.internal.integration.cache;

import org.jspecify.annotations.NullMarked;
