package io.submarine.cluster.ratelimit;

import io.github.bucket4j.distributed.proxy.AbstractProxyManager;
import io.github.bucket4j.distributed.proxy.ClientSideConfig;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.submarine.cluster.ClusterException;
import io.submarine.cluster.OutcomeUnknownException;

/**
 * A Bucket4j {@link ProxyManager} that stores buckets in the cluster, so that all
 * instances of an application share one rate limit for each key. A key can be any string.
 * Only its hash is stored.
 * <p>
 * A bucket is deleted ten seconds after it would be full again. If the buckets exceed
 * {@code submarine.cluster.rate-limits.max-size}, the cluster retains only the
 * consumption of the least recently used buckets. If there is no room for that either, an
 * unknown key starts with the highest consumption among the discarded keys of similar
 * limits. Refills are calculated with the system clock of the calling instance.
 * <p>
 * A deleted bucket loses its tokens above the capacity and any replaced configuration,
 * and its initial tokens apply again. An evicted bucket can come back stricter than it
 * was, because an interval refill counts from its last use, and the highest consumption
 * applies to each of its limits. Limits are similar if their capacities and refill
 * periods both differ by less than a factor of two. If you have lowered the capacity in
 * the meantime, an evicted bucket can come back empty, or overdrawn by up to its new
 * capacity.
 * <p>
 * If the cluster fails or does not respond within
 * {@code submarine.cluster.rate-limits.timeout}, a call fails with a
 * {@link ClusterException}. After an {@link OutcomeUnknownException}, which a call also
 * throws if its thread is interrupted, the tokens may have been consumed. After any other
 * exception, they have not.
 * <p>
 * With {@code submarine.cluster.rate-limits.local-fallback}, a call uses a bucket in this
 * instance's memory during an outage, so each instance allows the full rate, and a
 * discarded key starts with a new bucket. After a failure, the instance tries the cluster
 * again for that key after one second. Removing a bucket never falls back.
 * <p>
 * In database mode, all buckets together may write 1 MB per second. Beyond that, a bucket
 * behaves as if it were empty, and a call that would change even an empty bucket throws a
 * {@link ClusterException} without being applied.
 * <p>
 * The bean is thread-safe. The methods of {@link #asAsync()} do not block, and stages
 * that depend on their futures are allowed to block.
 * <p>
 * Applications must not extend this class, because it can gain methods.
 */
public abstract class ClusterProxyManager extends AbstractProxyManager<String> {

	/**
	 * Creates a manager. Only the library's implementation calls this constructor.
	 * @param config the settings of Bucket4j
	 */
	protected ClusterProxyManager(ClientSideConfig config) {
		super(config);
	}

	/**
	 * Returns a manager for the same buckets that ignores
	 * {@code submarine.cluster.rate-limits.local-fallback}, for limits that protect
	 * logins or other sensitive operations.
	 * @return a manager that fails instead of falling back
	 */
	public abstract ClusterProxyManager withoutFallback();

}
