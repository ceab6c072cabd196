package io.submarine.cluster.benchmark.other;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;

import io.submarine.cluster.benchmark.client.ClientProgram;
import io.submarine.cluster.benchmark.client.Target;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** A client process that writes and watches nodes with ZooKeeper's asynchronous API. */
public final class ZooKeeperClient implements Target {

	private static final int SESSION_MILLIS = 30_000;

	private final ZooKeeper client;

	private final Map<String, ZooKeeper> watching = new ConcurrentHashMap<>();

	private ZooKeeperClient(String servers) {
		this.client = connect(servers);
	}

	public static void main(String[] arguments) {
		ClientProgram.run(new ZooKeeperClient(arguments[0]));
	}

	private static ZooKeeper connect(String servers) {
		try {
			return new ZooKeeper(servers, SESSION_MILLIS, (event) -> {
			});
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static String path(String key) {
		return "/" + key.replace('/', '-');
	}

	@Override
	public CompletableFuture<?> put(String key, byte[] value) {
		CompletableFuture<Void> result = new CompletableFuture<>();
		set(path(key), value, result);
		return result;
	}

	private void set(String path, byte[] value, CompletableFuture<Void> result) {
		this.client.setData(path, value, -1, (code, node, context, stat) -> written(code, path, value, result), null);
	}

	private void written(int code, String path, byte[] value, CompletableFuture<Void> result) {
		switch (Code.get(code)) {
			case OK -> result.complete(null);
			case NONODE -> this.client.create(path, value, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT,
					(created, node, context, name) -> written(created, path, value, result), null);
			case NODEEXISTS, CONNECTIONLOSS -> set(path, value, result);
			default -> result.completeExceptionally(KeeperException.create(Code.get(code), path));
		}
	}

	@Override
	public CompletableFuture<?> read(String key) {
		throw new UnsupportedOperationException("Reads are not measured for ZooKeeper");
	}

	@Override
	public CompletableFuture<?> localRead(String key) {
		return read(key);
	}

	@Override
	public CompletableFuture<?> transaction(String key, byte[] value) {
		throw new UnsupportedOperationException("Transactions are not measured for ZooKeeper");
	}

	@Override
	public Watch watch(String server, String key, LongConsumer onNumber) {
		AtomicBoolean closed = new AtomicBoolean();
		follow(this.watching.computeIfAbsent(server, ZooKeeperClient::connect), path(key), onNumber, closed);
		return () -> closed.set(true);
	}

	/**
	 * Reads the value and watches for its next change. A notification does not contain
	 * the value, so each watcher has to read the value again.
	 */
	private static void follow(ZooKeeper session, String path, LongConsumer onNumber, AtomicBoolean closed) {
		if (closed.get()) {
			return;
		}
		Runnable again = () -> follow(session, path, onNumber, closed);
		session.getData(path, (event) -> again.run(), (code, node, context, value, stat) -> {
			if (Code.get(code) == Code.OK) {
				onNumber.accept(ByteBuffer.wrap(value).getLong());
			}
			else if (session.getState().isAlive()) {
				again.run();
			}
		}, null);
	}

}
