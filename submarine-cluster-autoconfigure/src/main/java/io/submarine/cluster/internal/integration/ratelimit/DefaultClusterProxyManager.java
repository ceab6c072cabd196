package io.submarine.cluster.internal.integration.ratelimit;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

import io.github.bucket4j.distributed.proxy.ClientSideConfig;
import io.github.bucket4j.distributed.remote.CommandResult;
import io.github.bucket4j.distributed.remote.RemoteCommand;
import io.github.bucket4j.distributed.remote.Request;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.internal.store.TransientEntries;
import io.submarine.cluster.ratelimit.ClusterProxyManager;
import org.jspecify.annotations.Nullable;

/**
 * Runs Bucket4j's commands on the {@link SharedBuckets}, and optionally falls back to the
 * {@link LocalBuckets} if the cluster fails.
 */
class DefaultClusterProxyManager extends ClusterProxyManager {

	/**
	 * The buckets in the cluster, or {@code null} if a test has replaced the cluster with
	 * a mock.
	 */
	private final @Nullable SharedBuckets shared;

	private final LocalBuckets local;

	private final boolean fallback;

	DefaultClusterProxyManager(ClientSideConfig config, @Nullable SharedBuckets shared, LocalBuckets local,
			boolean fallback) {
		super(config);
		this.shared = shared;
		this.local = local;
		this.fallback = fallback;
	}

	@Override
	public DefaultClusterProxyManager withoutFallback() {
		return new DefaultClusterProxyManager(getClientSideConfig(), this.shared, this.local, false);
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
			// A local bucket would let a flood lift the limit.
			if (TransientEntries.isOverBudget(failure)) {
				throw new CompletionException(failure);
			}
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
