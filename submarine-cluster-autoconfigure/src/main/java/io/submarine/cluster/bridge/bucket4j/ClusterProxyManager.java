package io.submarine.cluster.bridge.bucket4j;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

import io.github.bucket4j.distributed.proxy.AbstractProxyManager;
import io.github.bucket4j.distributed.proxy.ClientSideConfig;
import io.github.bucket4j.distributed.remote.CommandResult;
import io.github.bucket4j.distributed.remote.RemoteCommand;
import io.github.bucket4j.distributed.remote.Request;
import io.submarine.cluster.ClusterException;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.internal.quota.TransientEntries;
import org.jspecify.annotations.Nullable;

/**
 * A Bucket4j {@link io.github.bucket4j.distributed.proxy.ProxyManager} that stores
 * buckets in the cluster, so that all instances of an application share one rate limit
 * for each key. A key can be any string. Only its hash is stored.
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
 * This class is thread-safe. The methods of {@link #asAsync()} do not block, and stages
 * that depend on their futures are allowed to block.
 */
public final class ClusterProxyManager extends AbstractProxyManager<String> {

	/**
	 * The buckets in the cluster, or {@code null} if a test has replaced the cluster with
	 * a mock.
	 */
	private final @Nullable SharedBuckets shared;

	private final LocalBuckets local;

	private final boolean fallback;

	ClusterProxyManager(ClientSideConfig config, @Nullable SharedBuckets shared, LocalBuckets local, boolean fallback) {
		super(config);
		this.shared = shared;
		this.local = local;
		this.fallback = fallback;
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
	public ClusterProxyManager withoutFallback() {
		return new ClusterProxyManager(getClientSideConfig(), this.shared, this.local, false);
	}

	@Override
	public boolean isAsyncModeSupported() {
		return true;
	}

	@Override
	public boolean isExpireAfterWriteSupported() {
		return true;
	}

	@Override
	protected <T> CommandResult<T> execute(String key, Request<T> request) {
		return await(submit(key, request.getCommand()));
	}

	@Override
	protected <T> CompletableFuture<CommandResult<T>> executeAsync(String key, Request<T> request) {
		return forApplication(submit(key, request.getCommand()));
	}

	@Override
	public void removeProxy(String key) {
		await(remove(key));
	}

	@Override
	protected CompletableFuture<Void> removeAsync(String key) {
		return forApplication(remove(key));
	}

	long overflows() {
		return (this.shared != null) ? this.shared.overflows() : 0;
	}

	long fallbacks() {
		return this.local.calls();
	}

	private <T> CompletableFuture<CommandResult<T>> submit(String key, RemoteCommand<T> command) {
		String hash = hash(key);
		if (this.shared == null || (this.fallback && this.local.hasJustFailed(hash))) {
			return CompletableFuture.completedFuture(this.local.execute(hash, command));
		}
		SharedBuckets.Call<T> call = this.shared.submit(hash, command, !this.fallback);
		if (!this.fallback) {
			return call.result;
		}
		return call.result.exceptionally((failure) -> {
			this.local.failed(hash, call.stateRead, failure);
			return this.local.execute(hash, command);
		});
	}

	private CompletableFuture<Void> remove(String key) {
		String hash = hash(key);
		this.local.remove(hash);
		return (this.shared != null) ? this.shared.remove(hash) : CompletableFuture.completedFuture(null);
	}

	private static String hash(String key) {
		return TransientEntries.hash(Objects.requireNonNull(key, "The key of a bucket must not be null"));
	}

	/**
	 * Completes each future in a separate task, so that a dependent stage that blocks
	 * does not delay the other calls for the bucket.
	 */
	private <T> CompletableFuture<T> forApplication(CompletableFuture<T> result) {
		return (this.shared != null) ? result.whenCompleteAsync((value, failure) -> {
		}, this.shared.callbacks()) : result;
	}

	private static <T> T await(CompletableFuture<T> result) {
		try {
			return result.get();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new OutcomeUnknownException(SharedBuckets.WHAT + " was interrupted, but may still be applied.", null,
					ex);
		}
		catch (ExecutionException ex) {
			throw (ex.getCause() instanceof RuntimeException cause) ? cause : new IllegalStateException(ex);
		}
	}

}
