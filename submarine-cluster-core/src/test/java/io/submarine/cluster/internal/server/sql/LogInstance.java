package io.submarine.cluster.internal.server.sql;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.lock.LockRequest;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.protocol.Connector;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.sqllog.ClusterTables;
import io.submarine.cluster.internal.sqllog.CreationGuard;
import io.submarine.cluster.internal.sqllog.EarlierTables;
import io.submarine.cluster.internal.sqllog.InMemoryDatabase;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import io.submarine.cluster.metadata.AsyncClusterMetadataOperations;
import io.submarine.cluster.metadata.JsonMetadataSerializer;
import io.submarine.cluster.metadata.MetadataSerializer;

/** A process with the real server and client of database mode, on a simulated clock. */
public final class LogInstance {

	public static final Duration TIMEOUT = Duration.ofSeconds(5);

	static final MetadataSerializer SERIALIZER = new JsonMetadataSerializer();

	private static final Duration LOCK_TTL = Duration.ofSeconds(9);

	public final SimulatedScheduler scheduler;

	public final InMemoryDatabase.Store store;

	public final LogServer server;

	public final AsyncClusterMetadataOperations entries;

	final RoutedClusterClient client;

	private final TicketLocks locks;

	private final boolean ready;

	public LogInstance(String host, SimulatedScheduler time, InMemoryDatabase database, Options options) {
		ServerAddress address = new ServerAddress(host, 8080);
		this.ready = options.ready;
		this.scheduler = time.newProcess();
		this.store = database.connect();
		this.server = new LogServer(new LogSettings("test", "test", address, options.client ? host : null,
				options.limits, options.heapBytes, GroupCommit.Limits.DEFAULT, 4 << 20, options.localReadsDuringOutage,
				Duration.ofSeconds(10), null, (directory, cluster, databaseMode) -> {
					throw new AssertionError("No directory is restored");
				}, options.formatLevel), new ClusterTables(this.store, new NoEarlierTables(), CreationGuard.NONE),
				this.scheduler, () -> {
				});
		this.client = new RoutedClusterClient(ClientSettings.of("test", host, List.of(new ServerAddress(host, 0))),
				Connector.NONE, this.server.local(), this.scheduler);
		this.entries = MetadataTemplates.of(this.client, SERIALIZER, TIMEOUT).async();
		this.locks = new TicketLocks(this.client, () -> host, LOCK_TTL, TIMEOUT, (event) -> {
		});
	}

	public LogInstance start() {
		this.server.start();
		this.client.start();
		if (this.ready) {
			this.server.applicationReady();
		}
		return this;
	}

	public void crash() {
		this.scheduler.pause(Duration.ofDays(100));
	}

	public CompletableFuture<?> put(String key) {
		return this.entries.put(key, new byte[1]);
	}

	/** Returns whether a linearizable read finds the key. */
	public CompletableFuture<Boolean> read(String key) {
		return this.entries.getEntry(key, byte[].class).thenApply((entry) -> entry.isPresent());
	}

	/** Returns whether the state that this instance has applied contains the key. */
	public boolean has(String key) {
		return this.server.local().localGet(key) != null;
	}

	public LockRequest lock() {
		return new LockRequest(this.locks, "lock", true);
	}

	public static boolean isHeld(LockRequest request) {
		return succeeded(request.result()) && request.result().join() != null && request.result().join().isHeld();
	}

	public static boolean succeeded(CompletableFuture<?> call) {
		return call.isDone() && !call.isCompletedExceptionally();
	}

	/** The settings in which instances differ. */
	public static final class Options {

		boolean client;

		boolean ready = true;

		boolean localReadsDuringOutage;

		Limits limits = DefaultLimits.limits().toBuilder().setMaxValueBytes(100_000).build();

		long heapBytes = 1L << 30;

		int formatLevel = FormatLevel.NEWEST;

	}

	private static final class NoEarlierTables implements EarlierTables {

		@Override
		public @Nullable ClusterState takeOver(@Nullable ClusterState supplied) {
			return null;
		}

		@Override
		public void requireTakenOver() {
		}

	}

}
