package io.submarine.cluster.benchmark.other;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;

import io.submarine.cluster.benchmark.client.ClientProgram;
import io.submarine.cluster.benchmark.client.Json;
import io.submarine.cluster.benchmark.client.Store;
import io.submarine.cluster.benchmark.client.Workload;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * A client process of ZooKeeper, which uses the asynchronous API for data, and Curator
 * for locks and elections. The argument lists the servers that it may connect to.
 */
public final class ZooKeeperClient implements Store {

	private static final int SESSION_MILLIS = 30_000;

	private final CuratorFramework curator;

	private final ZooKeeper client;

	private ZooKeeperClient(String servers) throws Exception {
		this.curator = CuratorFrameworkFactory.builder()
			.connectString(servers)
			// Curator would otherwise replace the given servers with all servers.
			.ensembleTracker(false)
			.sessionTimeoutMs(SESSION_MILLIS)
			.connectionTimeoutMs(SESSION_MILLIS)
			.retryPolicy(new RetryNTimes(10, 500))
			.build();
		this.curator.start();
		this.curator.blockUntilConnected();
		this.client = this.curator.getZookeeperClient().getZooKeeper();
	}

	public static void main(String[] arguments) throws Exception {
		ClientProgram.run(new ZooKeeperClient(arguments[0]));
	}

	@Override
	public CompletableFuture<?> put(String key, Object value) {
		CompletableFuture<Void> result = new CompletableFuture<>();
		set("/" + key, Json.write(value), result);
		return result;
	}

	private void set(String path, byte[] value, CompletableFuture<Void> result) {
		this.client.setData(path, value, -1, (code, node, context, stat) -> written(code, path, value, result), null);
	}

	private void written(int code, String path, byte[] value, CompletableFuture<Void> result) {
		switch (Code.get(code)) {
			case NONODE -> {
				// Requests of a session run in order. The parent may already exist.
				create(path.substring(0, path.lastIndexOf('/')), new byte[0], (created) -> {
				});
				create(path, value, (created) -> written(created, path, value, result));
			}
			case NODEEXISTS, CONNECTIONLOSS -> set(path, value, result);
			default -> complete(result, code, null);
		}
	}

	private void create(String path, byte[] value, IntConsumer then) {
		this.client.create(path, value, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT,
				(code, node, context, name) -> then.accept(code), null);
	}

	@Override
	public <T> CompletableFuture<T> get(String key, Class<T> type) {
		sync();
		return getLocal(key, type);
	}

	/** Makes the next read current. It need not wait, because requests run in order. */
	private void sync() {
		this.client.sync("/", (code, node, context) -> {
		}, null);
	}

	@Override
	public <T> CompletableFuture<T> getLocal(String key, Class<T> type) {
		CompletableFuture<byte[]> result = new CompletableFuture<>();
		this.client.getData("/" + key, false, (code, node, context, value, stat) -> complete(result, code, value),
				null);
		return result.thenApply((value) -> Json.read(value, type));
	}

	@Override
	public <T> CompletableFuture<?> update(String key, Class<T> type, UnaryOperator<T> change) {
		CompletableFuture<Void> result = new CompletableFuture<>();
		update("/" + key, (value) -> Json.write(change.apply(Json.read(value, type))), result);
		return result;
	}

	private void update(String path, UnaryOperator<byte[]> change, CompletableFuture<Void> result) {
		this.client.getData(path, false, (read, node, context, value, stat) -> this.client.setData(path,
				change.apply(value), stat.getVersion(), (code, same, none, changed) -> {
					if (Code.get(code) == Code.BADVERSION) {
						update(path, change, result);
					}
					else {
						complete(result, code, null);
					}
				}, null), null);
	}

	@Override
	public CompletableFuture<?> putBoth(String first, String second, Object value) {
		return multi(List.of(Op.setData("/" + first, Json.write(value), -1),
				Op.setData("/" + second, Json.write(value), -1)));
	}

	@Override
	public <T> CompletableFuture<List<T>> list(String prefix, Class<T> type) {
		sync();
		return multi(List.of(Op.getChildren("/" + prefix.substring(0, prefix.length() - 1))))
			.thenApply((results) -> ((OpResult.GetChildrenResult) results.get(0)).getChildren())
			.thenCompose(
					(children) -> multi(children.stream().map((child) -> Op.getData("/" + prefix + child)).toList()))
			.thenApply((results) -> results.stream()
				.map((result) -> Json.read(((OpResult.GetDataResult) result).getData(), type))
				.toList());
	}

	private CompletableFuture<List<OpResult>> multi(List<Op> operations) {
		CompletableFuture<List<OpResult>> result = new CompletableFuture<>();
		this.client.multi(operations, (code, node, context, results) -> complete(result, code, results), null);
		return result;
	}

	/** A notification does not contain the value, so each watch has to read the value. */
	@Override
	public <T> AutoCloseable watch(String key, Class<T> type, Consumer<T> listener) throws Exception {
		Watcher watcher = (event) -> {
			if (event.getType() == Watcher.Event.EventType.NodeDataChanged) {
				var _ = getLocal(key, type).thenAccept(listener);
			}
		};
		this.client.addWatch("/" + key, watcher, AddWatchMode.PERSISTENT);
		return () -> this.client.removeWatches("/" + key, watcher, Watcher.WatcherType.Any, true);
	}

	@Override
	public CompletableFuture<?> withLock(String name, Runnable section) throws Exception {
		InterProcessMutex mutex = new InterProcessMutex(this.curator, "/" + name);
		mutex.acquire();
		section.run();
		mutex.release();
		return Workload.DONE;
	}

	@Override
	public void elect(String name) throws Exception {
		LeaderLatch latch = new LeaderLatch(this.curator, "/" + name);
		latch.start();
		latch.await();
	}

	private static <T> void complete(CompletableFuture<T> result, int code, T value) {
		if (Code.get(code) == Code.OK) {
			result.complete(value);
		}
		else {
			result.completeExceptionally(KeeperException.create(Code.get(code)));
		}
	}

}
