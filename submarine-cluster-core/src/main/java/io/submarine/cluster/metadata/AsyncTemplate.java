package io.submarine.cluster.metadata;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

import io.submarine.cluster.internal.client.ReplyReader;
import org.jspecify.annotations.Nullable;

import org.springframework.core.ParameterizedTypeReference;

/**
 * The {@link AsyncClusterMetadataOperations} implementation returned by
 * {@link ClusterMetadataTemplate#async()}.
 */
final class AsyncTemplate implements AsyncClusterMetadataOperations {

	private final MetadataCalls metadataCalls;

	private final Executor callbacks;

	AsyncTemplate(MetadataCalls metadataCalls) {
		this.metadataCalls = metadataCalls;
		this.callbacks = metadataCalls.client.callbacks();
	}

	private <R> CompletableFuture<R> start(Supplier<ReplyReader<?, R>> call) {
		return ReplyReader.startAsync(() -> call.get().toFuture(this.callbacks));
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
					: this.metadataCalls.nonBlocking().get(key, type, all).map(reader).toFuture(this.callbacks);
		});
	}

	@Override
	public <T> CompletableFuture<MetadataList<T>> list(String prefix, ParameterizedTypeReference<T> type,
			ReadOptions... options) {
		return start(() -> this.metadataCalls.nonBlocking().list(prefix, type, ReadOptions.of(options)));
	}

	@Override
	public <T> CompletableFuture<MetadataEntry<T>> put(String key, T value, WriteOptions... options) {
		return start(() -> this.metadataCalls.nonBlocking().put(key, value, WriteOptions.of(options)));
	}

	@Override
	public CompletableFuture<Boolean> putIfAbsent(String key, Object value, WriteOptions... options) {
		return start(() -> this.metadataCalls.nonBlocking().putIfAbsent(key, value, options));
	}

	@Override
	public <T> CompletableFuture<MetadataEntry<T>> update(String key, ParameterizedTypeReference<T> type,
			Function<@Nullable T, T> change, WriteOptions... options) {
		return ReplyReader.startAsync(() -> {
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
		return start(
				() -> this.metadataCalls.nonBlocking().commit("transaction", transaction).map((applied) -> applied));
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
