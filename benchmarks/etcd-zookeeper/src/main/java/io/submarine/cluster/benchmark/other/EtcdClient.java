package io.submarine.cluster.benchmark.other;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.submarine.cluster.benchmark.client.ClientProgram;
import io.submarine.cluster.benchmark.client.Json;
import io.submarine.cluster.benchmark.client.Store;
import io.submarine.cluster.benchmark.client.Trial;
import io.submarine.cluster.benchmark.client.Workload;

/** A client process of etcd. The argument lists the addresses of the servers. */
public final class EtcdClient implements Store {

	/** Callers that shared a lease would also share a lock. */
	private static final ThreadLocal<Long> lease = new ThreadLocal<>();

	private final Client client;

	private final KV store;

	private EtcdClient(String servers) {
		this.client = Client.builder()
			.endpoints(Stream.of(servers.split(",", -1)).map((address) -> "http://" + address).toArray(String[]::new))
			.build();
		this.store = this.client.getKVClient();
	}

	public static void main(String[] arguments) {
		ClientProgram.run(new EtcdClient(arguments[0]));
	}

	@Override
	public CompletableFuture<?> put(String key, Object value) {
		return this.store.put(bytes(key), json(value));
	}

	@Override
	public <T> CompletableFuture<T> get(String key, Class<T> type) {
		return this.store.get(bytes(key)).thenApply((response) -> value(response.getKvs().get(0), type));
	}

	@Override
	public <T> CompletableFuture<T> getLocal(String key, Class<T> type) {
		return this.store.get(bytes(key), GetOption.builder().withSerializable(true).build())
			.thenApply((response) -> value(response.getKvs().get(0), type));
	}

	@Override
	public <T> CompletableFuture<?> update(String key, Class<T> type, UnaryOperator<T> change) {
		return this.store.get(bytes(key))
			.thenApply((response) -> response.getKvs().get(0))
			.thenCompose((entry) -> this.store.txn()
				.If(new Cmp(entry.getKey(), Cmp.Op.EQUAL, CmpTarget.modRevision(entry.getModRevision())))
				.Then(Op.put(entry.getKey(), json(change.apply(value(entry, type))), PutOption.DEFAULT))
				.commit())
			.thenCompose((response) -> (response.isSucceeded() ? Workload.DONE : update(key, type, change))
				.thenApply((result) -> key));
	}

	@Override
	public CompletableFuture<?> putBoth(String first, String second, Object value) {
		return this.store.txn()
			.If(new Cmp(bytes(first), Cmp.Op.GREATER, CmpTarget.version(0)))
			.Then(Op.put(bytes(first), json(value), PutOption.DEFAULT),
					Op.put(bytes(second), json(value), PutOption.DEFAULT))
			.commit()
			.thenAccept((response) -> Trial.check(response.isSucceeded(), "The condition has failed"));
	}

	@Override
	public <T> CompletableFuture<List<T>> list(String prefix, Class<T> type) {
		return this.store.get(bytes(prefix), GetOption.builder().isPrefix(true).build())
			.thenApply((response) -> response.getKvs().stream().map((entry) -> value(entry, type)).toList());
	}

	@Override
	public <T> AutoCloseable watch(String key, Class<T> type, Consumer<T> listener) {
		return this.client.getWatchClient()
			.watch(bytes(key), (response) -> response.getEvents()
				.forEach((event) -> listener.accept(value(event.getKeyValue(), type))));
	}

	@Override
	public CompletableFuture<?> withLock(String name, Runnable section) throws Exception {
		ByteSequence key = this.client.getLockClient().lock(bytes(name), lease()).get().getKey();
		section.run();
		this.client.getLockClient().unlock(key).get();
		return Workload.DONE;
	}

	@Override
	public void elect(String name) throws Exception {
		this.client.getElectionClient().campaign(bytes(name), lease(), bytes("candidate")).get();
	}

	private long lease() throws Exception {
		if (lease.get() == null) {
			lease.set(this.client.getLeaseClient().grant(3600).get().getID());
		}
		return lease.get();
	}

	private static ByteSequence bytes(String text) {
		return ByteSequence.from(text, StandardCharsets.UTF_8);
	}

	private static ByteSequence json(Object value) {
		return ByteSequence.from(Json.write(value));
	}

	private static <T> T value(KeyValue entry, Class<T> type) {
		return Json.read(entry.getValue().getBytes(), type);
	}

}
