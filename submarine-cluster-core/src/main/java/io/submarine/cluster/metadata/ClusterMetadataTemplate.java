package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.RequestId;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.observation.ObservedClient;
import org.jspecify.annotations.Nullable;

import org.springframework.core.ParameterizedTypeReference;

/**
 * The central class for reading, writing and watching entries in a cluster's key-value
 * store. You can inject the template as a bean or obtain it from
 * {@code Cluster.metadata()}. See {@link ClusterMetadataOperations} for its guarantees
 * and exceptions.
 * <p>
 * This class is thread-safe and does not need to be closed.
 */
public final class ClusterMetadataTemplate implements ClusterMetadataOperations {

	private final MetadataCalls metadataCalls;

	/**
	 * Creates a template. {@code internal.store.MetadataTemplates} calls this constructor
	 * through reflection.
	 */
	ClusterMetadataTemplate(ClusterClient client, MetadataSerializer serializer, Duration timeout,
			ObservationRegistry observations) {
		this(new MetadataCalls(client, new ObservedClient(client, observations), new ValueCodec(serializer), timeout));
	}

	private ClusterMetadataTemplate(MetadataCalls metadataCalls) {
		this.metadataCalls = metadataCalls;
	}

	@Override
	public <T> Optional<T> get(String key, ParameterizedTypeReference<T> type, ReadOptions... options) {
		return getEntry(key, type, options).map(MetadataEntry::value);
	}

	@Override
	public <T> Optional<MetadataEntry<T>> getEntry(String key, ParameterizedTypeReference<T> type,
			ReadOptions... options) {
		ReadOptions all = ReadOptions.of(options);
		MetadataList<T> found = this.metadataCalls.localGet(key, type, all);
		found = (found != null) ? found : this.metadataCalls.blocking(all.local).get(key, type, all).await();
		return found.first();
	}

	@Override
	public <T> MetadataList<T> list(String prefix, ParameterizedTypeReference<T> type, ReadOptions... options) {
		ReadOptions all = ReadOptions.of(options);
		return this.metadataCalls.blocking(all.local).list(prefix, type, all).await();
	}

	@Override
	public <T> MetadataList<T> getAll(Collection<String> keys, ParameterizedTypeReference<T> type,
			ReadOptions... options) {
		ReadOptions all = ReadOptions.of(options);
		return this.metadataCalls.blocking(all.local).getAll(keys, type, all).await();
	}

	@Override
	public MetadataKeys listKeys(String prefix, ReadOptions... options) {
		ReadOptions all = ReadOptions.of(options);
		return this.metadataCalls.blocking(all.local).listKeys(prefix, all).await();
	}

	@Override
	public long count(String prefix, ReadOptions... options) {
		ReadOptions all = ReadOptions.of(options);
		return this.metadataCalls.blocking(all.local).count(prefix, all).await();
	}

	@Override
	public <T> MetadataEntry<T> put(String key, T value, WriteOptions... options) {
		return this.metadataCalls.blocking().put(key, value, WriteOptions.of(options), null).await();
	}

	@Override
	public boolean putIfAbsent(String key, Object value, WriteOptions... options) {
		return this.metadataCalls.blocking().putIfAbsent(key, value, options).await();
	}

	@Override
	public <T> MetadataEntry<T> update(String key, ParameterizedTypeReference<T> type, Function<@Nullable T, T> change,
			WriteOptions... options) {
		Update<T> update = new Update<>(this.metadataCalls.blocking(), key, type, change,
				WriteOptions.unconditional("update", options));
		return update.await();
	}

	@Override
	public long increment(String key, long delta, WriteOptions... options) {
		return this.metadataCalls.blocking().increment(key, delta, options).await();
	}

	@Override
	public boolean delete(String key, WriteOptions... options) {
		return this.metadataCalls.blocking().delete(key, WriteOptions.of(options)).await();
	}

	@Override
	public TransactionResult commit(Transaction transaction) {
		return this.metadataCalls.blocking().commit("transaction", transaction, null).await();
	}

	@Override
	public <T> Watch watch(String prefix, ParameterizedTypeReference<T> type, WatchListener<MetadataChange<T>> listener,
			WatchOptions... options) {
		return MetadataWatch.ofPrefix(this.metadataCalls, prefix, type, listener, WatchOptions.of(options));
	}

	@Override
	public <T> Watch watchKey(String key, ParameterizedTypeReference<T> type, WatchListener<MetadataChange<T>> listener,
			WatchOptions... options) {
		return MetadataWatch.ofKey(this.metadataCalls, key, type, listener, WatchOptions.of(options));
	}

	@Override
	public CompletableFuture<Long> submit(String key, Object value, WriteOptions... options) {
		return this.metadataCalls.enqueue(key, value, WriteOptions.unconditional("submit", options))
			.toFuture(this.metadataCalls.client.callbacks());
	}

	@Override
	public CompletableFuture<Long> submitDelete(String key) {
		return this.metadataCalls.enqueueDelete(key).toFuture(this.metadataCalls.client.callbacks());
	}

	@Override
	public TransactionResult retry(RequestId request) {
		return this.metadataCalls.blocking().retry(request).await();
	}

	@Override
	public ClusterLeases leases() {
		return new LeaseTemplate(this.metadataCalls);
	}

	@Override
	public ClusterMetadataTemplate withTimeout(Duration timeout) {
		return new ClusterMetadataTemplate(this.metadataCalls.withTimeout(timeout));
	}

	@Override
	public AsyncClusterMetadataOperations async() {
		return new AsyncTemplate(this.metadataCalls, this.metadataCalls.client.callbacks());
	}

}
