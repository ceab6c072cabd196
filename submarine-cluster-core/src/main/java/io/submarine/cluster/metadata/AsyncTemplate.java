package io.submarine.cluster.metadata;

import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import org.jspecify.annotations.Nullable;

import org.springframework.core.ParameterizedTypeReference;

/**
 * The {@link AsyncClusterMetadataOperations} implementation returned by
 * {@link ClusterMetadataTemplate#async()}.
 */
record AsyncTemplate(MetadataCalls metadataCalls, Executor callbacks) implements AsyncClusterMetadataOperations {

	private <R> CompletableFuture<R> start(Supplier<ReplyReader<?, R>> call) {
		return limited(() -> call.get().toFuture(this.callbacks));
	}

	/**
	 * Starts a call unless too many are pending. Nothing else slows down a caller that
	 * does not wait for its futures.
	 */
	private <R> CompletableFuture<R> limited(Supplier<CompletableFuture<R>> call) {
		Semaphore permits = this.metadataCalls.asyncCalls;
		if (!permits.tryAcquire()) {
			return CompletableFuture.failedFuture(new NotAppliedException(Reason.QUEUE_FULL,
					("The call was not started because this instance has reached the limit of %s pending asynchronous "
							+ "calls to the key-value store. Wait for earlier calls to complete.")
						.formatted(MetadataCalls.MAX_ASYNC_CALLS),
					null));
		}
		// The caller gets a separate future, because canceling it does not end the call.
		CompletableFuture<R> result = new CompletableFuture<>();
		try {
			var _ = ReplyReader.startAsync(call).whenComplete((value, failure) -> {
				permits.release();
				Callbacks.<R>completing(result).accept(value, failure);
			});
			return result;
		}
		catch (Throwable ex) {
			permits.release();
			throw ex;
		}
	}

	@Override
	public <T> CompletableFuture<Optional<T>> get(String key, ParameterizedTypeReference<T> type,
			ReadOptions... options) {
		return get(key, type, options, (found) -> found.first().map(MetadataEntry::value));
	}

	@Override
	public <T> CompletableFuture<Optional<MetadataEntry<T>>> getEntry(String key, ParameterizedTypeReference<T> type,
			ReadOptions... options) {
		return get(key, type, options, MetadataList::first);
	}

	private <T, R> CompletableFuture<R> get(String key, ParameterizedTypeReference<T> type, ReadOptions[] options,
			Function<MetadataList<T>, R> reader) {
		return ReplyReader.startAsync(() -> {
			ReadOptions all = ReadOptions.of(options);
			MetadataList<T> local = this.metadataCalls.localGet(key, type, all);
			return (local != null) ? CompletableFuture.completedFuture(reader.apply(local))
					: start(() -> this.metadataCalls.nonBlocking().get(key, type, all).map(reader));
		});
	}

	@Override
	public <T> CompletableFuture<MetadataList<T>> list(String prefix, ParameterizedTypeReference<T> type,
			ReadOptions... options) {
		return start(() -> this.metadataCalls.nonBlocking().list(prefix, type, ReadOptions.of(options)));
	}

	@Override
	public <T> CompletableFuture<MetadataList<T>> getAll(Collection<String> keys, ParameterizedTypeReference<T> type,
			ReadOptions... options) {
		return start(() -> this.metadataCalls.nonBlocking().getAll(keys, type, ReadOptions.of(options)));
	}

	@Override
	public CompletableFuture<MetadataKeys> listKeys(String prefix, ReadOptions... options) {
		return start(() -> this.metadataCalls.nonBlocking().listKeys(prefix, ReadOptions.of(options)));
	}

	@Override
	public CompletableFuture<Long> count(String prefix, ReadOptions... options) {
		return start(() -> this.metadataCalls.nonBlocking().count(prefix, ReadOptions.of(options)));
	}

	@Override
	public <T> CompletableFuture<MetadataEntry<T>> put(String key, T value, WriteOptions... options) {
		return start(() -> this.metadataCalls.nonBlocking().put(key, value, WriteOptions.of(options), this.callbacks));
	}

	@Override
	public CompletableFuture<Boolean> putIfAbsent(String key, Object value, WriteOptions... options) {
		return start(() -> this.metadataCalls.nonBlocking().putIfAbsent(key, value, options));
	}

	@Override
	public <T> CompletableFuture<MetadataEntry<T>> update(String key, ParameterizedTypeReference<T> type,
			Function<@Nullable T, T> change, WriteOptions... options) {
		return limited(() -> {
			Update<T> update = new Update<>(this.metadataCalls.nonBlocking(), key, type, change,
					WriteOptions.unconditional("update", options));
			return update.toFuture();
		});
	}

	@Override
	public CompletableFuture<Long> increment(String key, long delta, WriteOptions... options) {
		return start(() -> this.metadataCalls.nonBlocking().increment(key, delta, options));
	}

	@Override
	public CompletableFuture<Boolean> delete(String key, WriteOptions... options) {
		return start(() -> this.metadataCalls.nonBlocking().delete(key, WriteOptions.of(options)));
	}

	@Override
	public CompletableFuture<TransactionResult> commit(Transaction transaction) {
		return start(() -> this.metadataCalls.nonBlocking()
			.commit("transaction", transaction, this.callbacks)
			.map((applied) -> applied));
	}

	@Override
	public <T> CompletableFuture<Watch> watch(String prefix, ParameterizedTypeReference<T> type,
			WatchListener<MetadataChange<T>> listener, WatchOptions... options) {
		return open(() -> MetadataWatch.ofPrefix(this.metadataCalls, prefix, type, listener, WatchOptions.of(options)));
	}

	@Override
	public <T> CompletableFuture<Watch> watchKey(String key, ParameterizedTypeReference<T> type,
			WatchListener<MetadataChange<T>> listener, WatchOptions... options) {
		return open(() -> MetadataWatch.ofKey(this.metadataCalls, key, type, listener, WatchOptions.of(options)));
	}

	private CompletableFuture<Watch> open(Supplier<Watch> opener) {
		CompletableFuture<Watch> opened = new CompletableFuture<>();
		this.callbacks.execute(() -> {
			try {
				Watch watch = opener.get();
				if (!opened.complete(watch)) {
					// The caller canceled the future or let it time out, so it will
					// never receive the watch. Close the watch here to avoid a leak.
					watch.close();
				}
			}
			catch (Throwable ex) {
				opened.completeExceptionally(ex);
			}
		});
		return opened;
	}

}
