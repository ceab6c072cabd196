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
 * consumption of the least recently used buckets. If there is no room for that either,
 * those buckets are reset. Refills are calculated with the system clock of the calling
 * instance.
 * <p>
 * If the cluster fails or does not respond within
 * {@code submarine.cluster.rate-limits.timeout}, a call uses a bucket in this instance's
 * memory, so each instance then allows the full rate. Use {@link #withoutFallback()} to
 * get an exception instead. Removing a bucket never falls back. If a thread is
 * interrupted while it waits, the call throws an {@link OutcomeUnknownException}.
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
	 * Returns a manager for the same buckets that never uses local buckets, for limits
	 * that protect logins or other sensitive operations. If the cluster is unavailable,
	 * its calls fail with a {@link ClusterException}. After an
	 * {@link OutcomeUnknownException}, the tokens may have been consumed. After any other
	 * exception, they have not.
	 * <p>
	 * A full quota never resets a bucket that is used only through the returned manager.
	 * If the cluster cannot track all keys, an unknown key starts with the highest
	 * consumption among the discarded keys of similar limits.
	 * @return a manager that fails instead of falling back
	 */
	public abstract ClusterProxyManager withoutFallback();

}
