package io.submarine.cluster.benchmark.product;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.benchmark.client.Target;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.metadata.AsyncClusterMetadataOperations;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.ReadOptions;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.metadata.Watch;
import io.submarine.cluster.metadata.WatchOptions;

/** The product as its users see it: the calls that do not wait. */
final class ProductTarget implements Target {

	private final AsyncClusterMetadataOperations metadata;

	/** A client for each watched server, which knows only that server. */
	private final Map<String, ClusterMetadataTemplate> watching = new ConcurrentHashMap<>();

	ProductTarget(ClusterClient client) {
		this.metadata = MetadataTemplates.of(client).async();
	}

	@Override
	public CompletableFuture<?> put(String key, byte[] value) {
		return this.metadata.put(key, value);
	}

	@Override
	public CompletableFuture<?> read(String key) {
		return this.metadata.get(key, byte[].class);
	}

	@Override
	public CompletableFuture<?> localRead(String key) {
		return this.metadata.get(key, byte[].class, ReadOptions.local());
	}

	@Override
	public CompletableFuture<?> transaction(String key, byte[] value) {
		return this.metadata
			.commit(Transaction.when(key).isPresent().thenPut(key, value).thenPut(key + "-other", value));
	}

	@Override
	public CompletableFuture<?> increment(String key) {
		return this.metadata.increment(key);
	}

	@Override
	public CompletableFuture<?> update(String key) {
		return this.metadata.update(key, Long.class, (count) -> (count != null) ? count + 1 : 1L);
	}

	@Override
	public Watch watch(String server, String key, LongConsumer onNumber) {
		ClusterMetadataTemplate client = this.watching.computeIfAbsent(server, (address) -> MetadataTemplates
			.of(ProductClient.start("watcher", List.of(ServerAddress.parse(address)))));
		var watch = client.watchKey(key, byte[].class,
				(change) -> change.value().ifPresent((value) -> onNumber.accept(ByteBuffer.wrap(value).getLong())),
				WatchOptions.fromNow());
		return watch::close;
	}

}
