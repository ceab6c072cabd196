package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.RequestId;
import io.submarine.cluster.internal.client.lease.HeldLeases;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.EventEncoder;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.Heartbeat;
import io.submarine.cluster.internal.protocol.LeaseExpire;
import io.submarine.cluster.internal.protocol.LeaseRevoke;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.stats.RetryQueueView;
import io.submarine.cluster.internal.support.concurrent.Pool;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * A fake client that calls the state machine directly and lets a test inject failures. It
 * completes futures and calls receivers on a single engine thread, so that a test can
 * detect user code that runs on that thread by mistake.
 */
public final class StateMachineClient implements ClusterClient {

	/** The name of the thread no user code may run on. */
	public static final String ENGINE = "engine";

	/** The name prefix of the threads that run user code. */
	public static final String CALLBACK = "callback-";

	private final ExecutorService engine = Executors.newSingleThreadExecutor((task) -> new Thread(task, ENGINE));

	private final Pool ownTasks = Scheduler.SYSTEM.newPool("own", 1);

	private final Precedence precedence = new Precedence(Scheduler.SYSTEM, this.ownTasks, Duration.ofMinutes(1));

	private final Pool callbacks = Scheduler.SYSTEM.newPool(CALLBACK + "any", 256);

	private final Pool watchers = Scheduler.SYSTEM.newPool(CALLBACK + "watch", 3);

	private final AtomicInteger openWatches = new AtomicInteger();

	private final StaleEntries staleEntries = new StaleEntries();

	private final Set<StateFeed> feeds = ConcurrentHashMap.newKeySet();

	private final List<StateScan> scans = new CopyOnWriteArrayList<>();

	private final ConcurrentLinkedQueue<Supplier<ClusterException>> failures = new ConcurrentLinkedQueue<>();

	private final ConcurrentLinkedQueue<Duration> timeouts = new ConcurrentLinkedQueue<>();

	private final List<Query> queries = new CopyOnWriteArrayList<>();

	private volatile ClusterState state;

	private volatile @Nullable LocalServer localServer;

	private volatile boolean silent;

	private volatile long timeMillis = 1_000;

	private volatile long wallOffsetMillis;

	private volatile EventEncoder eventEncoder = EventEncoder.NONE;

	private volatile boolean scansSilent;

	private volatile @Nullable List<Supplier<CompletableFuture<?>>> startTasks;

	private final ConcurrentLinkedQueue<Supplier<ClusterException>> scanFailures = new ConcurrentLinkedQueue<>();

	private final List<Heartbeat> beats = new CopyOnWriteArrayList<>();

	private final HeldLeases leases = new HeldLeases();

	private final AtomicInteger keepAlives = new AtomicInteger();

	private volatile BooleanSupplier lastRenewalHeld = () -> false;

	private volatile Runnable beforeKeepAlive = () -> {
	};

	private volatile @Nullable Consumer<Command> beforeApply;

	/** Creates a client with an empty store and the default limits. */
	public StateMachineClient() {
		this(DefaultLimits.limits());
	}

	/**
	 * Begins empty.
	 * @param limits the limits
	 */
	public StateMachineClient(Limits limits) {
		this.state = ClusterState.empty("submarine-server", limits);
	}

	/** Returns the current state of the cluster. */
	public ClusterState state() {
		return this.state;
	}

	/**
	 * Queues a failure. Each following request consumes one queued failure, in order.
	 */
	public void failNext(Supplier<ClusterException> failure) {
		this.failures.add(failure);
	}

	/** Causes the next scan to fail after its first page. */
	public void failNextScan(Supplier<ClusterException> failure) {
		this.scanFailures.add(failure);
	}

	/** Stops responding to scans. */
	public void silenceScans() {
		this.scansSilent = true;
	}

	/** Stops or resumes responding to requests. */
	public void fallSilent(boolean newSilent) {
		this.silent = newSilent;
	}

	/**
	 * Sets an action that runs on the engine thread before each command, to simulate
	 * another client that writes first.
	 */
	public void beforeApply(@Nullable Consumer<Command> action) {
		this.beforeApply = action;
	}

	/**
	 * Sets an action that runs on the engine thread before each response to a lease
	 * renewal.
	 */
	public void beforeKeepAlive(Runnable action) {
		this.beforeKeepAlive = action;
	}

	/** Returns the number of lease renewal requests. */
	public int keepAlives() {
		return this.keepAlives.get();
	}

	/** The heartbeats sent, in order. */
	public List<Heartbeat> beats() {
		return List.copyOf(this.beats);
	}

	/** Sets or removes the server that runs in this process. */
	public void serveLocally(@Nullable LocalServer server) {
		this.localServer = server;
	}

	public boolean mayRetryLastRenewal() {
		return this.lastRenewalHeld.getAsBoolean();
	}

	/** Returns the timeouts of all requests, in order. */
	public List<Duration> timeouts() {
		return List.copyOf(this.timeouts);
	}

	/** The queries made, in order. */
	public List<Query> queries() {
		return List.copyOf(this.queries);
	}

	/** Returns the number of chunks sent to readers of the change feed. */
	public int chunksSent() {
		return this.feeds.stream().mapToInt(StateFeed::chunks).sum();
	}

	/** Returns the number of open change feeds. */
	public long openFeeds() {
		return this.feeds.stream().filter(StateFeed::isOpen).count();
	}

	/** How many scans were cancelled. */
	public int scansCancelled() {
		return (int) this.scans.stream().filter(StateScan::isCancelled).count();
	}

	/** Applies a command immediately, as if another client had sent it. */
	public Reply apply(Command command) {
		CommandBatch batch = CommandBatch.newBuilder()
			.setTimeMillis(this.timeMillis)
			.setWallOffsetMillis(this.wallOffsetMillis)
			.addCommands(command)
			.build();
		Reply reply;
		synchronized (this) {
			ClusterStateMachine.Applied applied = ClusterStateMachine.apply(this.state, batch);
			this.state = applied.state();
			reply = applied.replies().get(0);
		}
		this.feeds.forEach((feed) -> this.engine.execute(feed::advance));
		return reply;
	}

	/** Sets the log time and the leader's system time for the following commands. */
	public void setTime(long logMillis, long wallMillis) {
		this.timeMillis = logMillis;
		this.wallOffsetMillis = wallMillis - logMillis;
	}

	/** Expires a lease, as the leader would. */
	public void expire(long leaseId) {
		apply(Command.newBuilder().setLeaseExpire(LeaseExpire.newBuilder().addLeaseIds(leaseId)).build());
	}

	@Override
	public CompletableFuture<Reply> write(String what, Command command, Duration timeout) {
		return answer(timeout, () -> {
			Consumer<Command> action = this.beforeApply;
			if (action != null) {
				action.accept(command);
			}
			Reply reply = apply(command);
			if (reply.hasFailure()) {
				throw ExceptionTranslator.ofCommand(what, reply.getFailure(), null);
			}
			return reply;
		});
	}

	@Override
	public CompletableFuture<Long> enqueue(String what, Operation change, boolean replaceable) {
		Command.Builder command = change.hasPut() ? Command.newBuilder().setPut(change.getPut())
				: Command.newBuilder().setDelete(change.getDelete());
		CompletableFuture<Long> result = new CompletableFuture<>();
		var _ = write(what, command.build(), Duration.ofHours(1)).whenComplete((reply, failure) -> {
			if (failure != null) {
				result.completeExceptionally(failure);
			}
			else {
				result.complete(reply.getRevision());
			}
		});
		return result;
	}

	@Override
	public RetryQueueView retryQueue() {
		return RetryQueueView.EMPTY;
	}

	@Override
	public CompletableFuture<Reply> resubmit(RequestId request, Duration timeout) {
		return answer(timeout, () -> Reply.newBuilder().setRevision(this.state.revision()).build());
	}

	@Override
	public CompletableFuture<QueryReply> query(String what, Query query, Duration timeout) {
		this.queries.add(query);
		return answer(timeout, () -> {
			QueryReply reply = this.state.query(query);
			if (reply.hasFailure()) {
				throw ExceptionTranslator.ofQuery(what, reply.getFailure());
			}
			return reply;
		});
	}

	@Override
	public CompletableFuture<List<Long>> keepAlive(List<Long> leaseIds, Duration timeout, BooleanSupplier held) {
		this.lastRenewalHeld = held;
		this.keepAlives.incrementAndGet();
		return answer(timeout, () -> {
			this.beforeKeepAlive.run();
			return leaseIds.stream().map(this.state::leaseTtlMillis).toList();
		});
	}

	@Override
	public HeldLeases heldLeases() {
		return this.leases;
	}

	@Override
	public Scheduler scheduler() {
		return Scheduler.SYSTEM;
	}

	@Override
	public CompletableFuture<HeartbeatReply> heartbeat(Heartbeat beat, Duration timeout) {
		this.beats.add(beat);
		return answer(timeout, () -> {
			this.beforeKeepAlive.run();
			ClusterState present = this.state;
			return new HeartbeatReply(present.leaseTtlMillis(beat.getLeaseId()), holder(present, beat.getKey()));
		});
	}

	static long holder(ClusterState state, String key) {
		Entry entry = state.get(key);
		return (entry != null) ? entry.getLeaseId() : 0;
	}

	private <R> CompletableFuture<R> answer(Duration timeout, Supplier<R> answer) {
		this.timeouts.add(timeout);
		CompletableFuture<R> result = new CompletableFuture<>();
		if (this.silent) {
			return result;
		}
		if (this.engine.isShutdown()) {
			return CompletableFuture
				.failedFuture(new NotAppliedException(Reason.SERVER_UNAVAILABLE, "this client is stopped", null));
		}
		this.engine.execute(() -> {
			try {
				Supplier<ClusterException> failure = this.failures.poll();
				if (failure != null) {
					throw failure.get();
				}
				result.complete(answer.get());
			}
			catch (RuntimeException ex) {
				result.completeExceptionally(ex);
			}
		});
		return result;
	}

	@Override
	public StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver) {
		Supplier<ClusterException> failure = this.scanFailures.poll();
		StateScan scan = new StateScan(this.state, request, receiver, this.engine);
		this.scans.add(scan);
		if (failure != null) {
			scan.breakAfter(1, new LinkException(failure.get().getMessage(), true, null));
		}
		if (this.scansSilent) {
			scan.breakAfter(0, new LinkException("silent", true, null));
			return new SilentStreamCall(scan);
		}
		return scan;
	}

	@Override
	public StreamCall feed(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
		StateFeed feed = new StateFeed(this::state, request, receiver, this.engine);
		this.feeds.add(feed);
		return feed;
	}

	@Override
	public StreamCall feedOfKey(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
		return feed(request, receiver);
	}

	@Override
	public Function<Object, TaskEdit> taskEncoder() {
		throw new IllegalStateException("This cluster client does not support tasks");
	}

	/** Makes this a client that the application has not started yet. */
	public void startLater() {
		this.startTasks = new ArrayList<>();
	}

	/**
	 * Runs the startup tasks, and returns the future that the application would wait for
	 * at startup.
	 */
	public CompletableFuture<?> runStartTasks() {
		List<Supplier<CompletableFuture<?>>> tasks = Objects.requireNonNull(this.startTasks);
		this.startTasks = null;
		return CompletableFuture.allOf(tasks.stream().map(Supplier::get).toArray(CompletableFuture[]::new));
	}

	@Override
	public boolean atStart(String what, Supplier<CompletableFuture<?>> task) {
		List<Supplier<CompletableFuture<?>>> tasks = this.startTasks;
		return tasks != null && tasks.add(task);
	}

	@Override
	public void encodeEventsWith(EventEncoder encoder) {
		this.eventEncoder = encoder;
	}

	@Override
	public EventEncoder eventEncoder() {
		return this.eventEncoder;
	}

	@Override
	public Precedence precedence() {
		return this.precedence;
	}

	@Override
	public @Nullable LocalServer localServer() {
		return this.localServer;
	}

	@Override
	public Executor callbacks() {
		return this.callbacks;
	}

	@Override
	public Executor services() {
		return this.callbacks;
	}

	@Override
	public Executor watchers() {
		return this.watchers;
	}

	@Override
	public AtomicInteger openWatches() {
		return this.openWatches;
	}

	@Override
	public StaleEntries staleEntries() {
		return this.staleEntries;
	}

	@Override
	public Executor ownTasks() {
		return this.ownTasks;
	}

	@Override
	public String cluster() {
		return this.state.cluster();
	}

	@Override
	public String displayName() {
		return cluster();
	}

	@Override
	public Duration limitLockTrust(Duration wanted) {
		return wanted;
	}

	@Override
	public StartupWait startupWait() {
		return StartupWait.NONE;
	}

	@Override
	public CompletableFuture<QueryReply> queryLeader(String what, Query query, Duration timeout) {
		return query(what, query, timeout);
	}

	@Override
	public ClusterView view() {
		return new ClusterView(cluster(), "test", RaftRole.CLIENT, ClusterStatus.AVAILABLE, null, 1,
				this.state.revision(), 0, List.of(), Duration.ZERO, null);
	}

	@Override
	public void start() {
	}

	@Override
	public void stop() {
		if (!isRunning()) {
			return;
		}
		for (long lease : this.leases.stop()) {
			apply(Command.newBuilder().setLeaseRevoke(LeaseRevoke.newBuilder().setLeaseId(lease)).build());
		}
		this.feeds.forEach((feed) -> this.engine.execute(() -> feed.fail(new LinkException("stopped", true, null))));
		this.engine.shutdown();
		this.watchers.stop(Duration.ZERO);
		this.callbacks.stop(Duration.ZERO);
		this.ownTasks.stop(Duration.ZERO);
	}

	@Override
	public void startIfNew() {
	}

	@Override
	public boolean isStopped() {
		return !isRunning();
	}

	@Override
	public boolean isRunning() {
		return !this.engine.isShutdown();
	}

	private record SilentStreamCall(StateScan scan) implements StreamCall {

		@Override
		public void request(int parts) {
		}

		@Override
		public void cancel() {
			this.scan.cancel();
		}

	}

}
