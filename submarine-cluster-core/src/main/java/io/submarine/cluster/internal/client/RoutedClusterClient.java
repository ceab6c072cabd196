package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

import com.google.common.base.Preconditions;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.RequestId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.lease.HeldLeases;
import io.submarine.cluster.internal.protocol.ClusterService;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Connector;
import io.submarine.cluster.internal.protocol.EventEncoder;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.Heartbeat;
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
import io.submarine.cluster.internal.stats.RetryQueueView;
import io.submarine.cluster.internal.support.concurrent.Pool;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * The default {@link ClusterClient} implementation. It normally keeps one connection to
 * the read server, and a second one to the leader if the leader is a different server. A
 * server in the same process is called directly, without a connection.
 * <p>
 * The client closes the connections that it opens. It does not close the
 * {@link Connector}, which is owned by the code that created it.
 */
public final class RoutedClusterClient implements ClusterClient {

	private static final Duration THREAD_LIMIT = Duration.ofSeconds(1);

	private static final String NOT_RUNNING = "the cluster client is not running";

	private static final ClusterService STOPPED = new ClosedService(NOT_RUNNING);

	private final ClientSettings settings;

	private final Connector connector;

	private final @Nullable LocalServer local;

	private final Scheduler scheduler;

	private final Pool callbacks;

	private final Pool services;

	private final Pool watchers;

	private final AtomicInteger openWatches = new AtomicInteger();

	private final StaleEntries staleEntries = new StaleEntries();

	private final Pool ownTasks;

	private final Precedence precedence;

	private final ClusterViews views;

	private final DataSetChoice dataSets;

	private final List<TopicTransport.Observer> topics = new CopyOnWriteArrayList<>();

	private volatile @Nullable RunningClient run;

	private volatile boolean stopped;

	private volatile StartupWait startupWait = StartupWait.NONE;

	private volatile EventEncoder eventEncoder = EventEncoder.NONE;

	private volatile @Nullable Function<Object, TaskEdit> taskEncoder;

	/**
	 * The tasks registered with {@link #atStart}. The map's own monitor guards both the
	 * map and {@code started}. Using the client's monitor would risk a deadlock, because
	 * {@link #stop} holds it while waiting for watch threads, which may call
	 * {@link #atStart}.
	 */
	private final Map<String, Supplier<CompletableFuture<?>>> startTasks = new LinkedHashMap<>();

	@GuardedBy("startTasks")
	private boolean started;

	/**
	 * Creates a client without starting it.
	 * @param settings the server addresses, timeouts and limits
	 * @param connector the connector that opens connections to remote servers
	 * @param local the server in this process, or {@code null} if there is none
	 */
	public RoutedClusterClient(ClientSettings settings, Connector connector, @Nullable LocalServer local) {
		this(settings, connector, local, Scheduler.SYSTEM);
	}

	/**
	 * Creates a client that uses the clock and the threads of the given scheduler,
	 * without starting the client.
	 */
	public RoutedClusterClient(ClientSettings settings, Connector connector, @Nullable LocalServer local,
			Scheduler scheduler) {
		Preconditions.checkArgument(!settings.servers().isEmpty(),
				"No server addresses are configured for cluster '%s'", settings.cluster());
		this.settings = settings;
		this.connector = connector;
		this.local = local;
		this.scheduler = scheduler;
		this.callbacks = scheduler.newVirtualPool("cluster-callback-" + settings.cluster());
		this.services = scheduler.newUnboundedPool("cluster-service-" + settings.cluster());
		this.watchers = scheduler.newPool("cluster-watch-" + settings.cluster(), settings.callbackThreads());
		this.ownTasks = scheduler.newPool("cluster-task-" + settings.cluster(), 1);
		this.precedence = new Precedence(scheduler, this.ownTasks, settings.operationTimeout());
		this.views = new ClusterViews(settings, local, scheduler.clock(), this.services);
		this.dataSets = new DataSetChoice(settings.displayName(), settings.servers().size());
	}

	@Override
	public String cluster() {
		return this.settings.cluster();
	}

	@Override
	public String displayName() {
		return this.settings.displayName();
	}

	@Override
	public ClusterView view() {
		RunningClient running = this.run;
		return this.views.now((running != null) ? running.router : null);
	}

	@Override
	public Duration limitLockTrust(Duration wanted) {
		return this.dataSets.limitLockTrust(wanted);
	}

	/**
	 * Adds a listener for changes to the status, role, leader or term.
	 * @param listener receives the previous and the new view for each change, in order,
	 * on the callback executor
	 */
	public void addListener(BiConsumer<ClusterView, ClusterView> listener) {
		this.views.addListener(listener);
	}

	/** Connects topics to this client. Must be called before the client starts. */
	public void addTopics(TopicTransport.Observer observer) {
		this.topics.add(observer);
	}

	/**
	 * Returns the configured servers that are not currently known to be reachable. The
	 * result is accurate during a leader search, because the search queries all servers.
	 * @return the addresses of those servers
	 */
	public List<ServerAddress> unreached() {
		RunningClient running = this.run;
		return this.settings.servers()
			.stream()
			.filter((server) -> running == null || !running.routes.isReached(server))
			.toList();
	}

	/**
	 * Returns whether all servers reject this client, in which case waiting will not
	 * help.
	 * @return {@code true} if all servers have been rejecting the client for some time
	 */
	public boolean isRefused() {
		RunningClient running = this.run;
		return running != null && running.router.rejection() != null;
	}

	/**
	 * Returns the running client, starting it implicitly if this is the first call.
	 * Returns {@code null} if the client has been stopped.
	 */
	private @Nullable RunningClient begun() {
		RunningClient running = this.run;
		if (running != null || this.stopped) {
			return running;
		}
		if (this.local != null) {
			this.local.prepare();
		}
		return begin();
	}

	@Override
	public StartupWait startupWait() {
		return this.startupWait;
	}

	public void setStartupWait(StartupWait startupWait) {
		this.startupWait = startupWait;
	}

	private synchronized @Nullable RunningClient begin() {
		if (this.run == null && !this.stopped) {
			if (this.local != null) {
				this.local.start();
			}
			run();
		}
		return this.run;
	}

	private synchronized void run() {
		this.stopped = false;
		if (this.run == null) {
			RunningClient created = new RunningClient(this.settings, this.connector, this.local, this.scheduler,
					this.views, this.dataSets, this.topics);
			this.views.update(created.router);
			created.start();
			this.run = created;
		}
	}

	@Override
	public void start() {
		startAndOpen();
	}

	/**
	 * Starts the client and runs the tasks registered with {@link #atStart}.
	 * @return the futures that application startup should wait for, keyed by task
	 * description
	 */
	public Map<String, CompletableFuture<?>> startAndOpen() {
		run();
		Map<String, Supplier<CompletableFuture<?>>> tasks;
		synchronized (this.startTasks) {
			this.started = true;
			tasks = new LinkedHashMap<>(this.startTasks);
			this.startTasks.clear();
		}
		Map<String, CompletableFuture<?>> opening = new LinkedHashMap<>();
		tasks.forEach((what, task) -> opening.put(what, task.get()));
		return opening;
	}

	@Override
	public boolean atStart(String what, Supplier<CompletableFuture<?>> task) {
		synchronized (this.startTasks) {
			if (!this.started) {
				this.startTasks.put(what + " " + this.startTasks.size(), task);
			}
			return !this.started;
		}
	}

	@Override
	public synchronized void stop() {
		this.stopped = true;
		synchronized (this.startTasks) {
			this.started = false;
		}
		RunningClient stopping = this.run;
		if (stopping != null) {
			stopping.stop();
			this.run = null;
			this.views.update(null);
			List.of(this.services, this.watchers, this.callbacks, this.ownTasks)
				.forEach((executor) -> executor.stop(THREAD_LIMIT));
		}
	}

	@Override
	public void startIfNew() {
		begun();
	}

	@Override
	public boolean isStopped() {
		return this.stopped;
	}

	@Override
	public boolean isRunning() {
		return this.run != null;
	}

	@Override
	public CompletableFuture<Reply> write(String what, Command command, Duration timeout) {
		RunningClient running = begun();
		return (running != null) ? running.called(running.retryQueue.direct(what, command, timeout))
				: CompletableFuture.failedFuture(notApplied(what));
	}

	@Override
	public CompletableFuture<Long> enqueue(String what, Operation write, boolean replaceable) {
		RunningClient running = begun();
		if (running == null) {
			throw notApplied(what);
		}
		return running.retryQueue.enqueue(what, write, replaceable);
	}

	@Override
	public RetryQueueView retryQueue() {
		RunningClient running = this.run;
		return (running != null) ? running.retryQueue.view() : RetryQueueView.EMPTY;
	}

	@Override
	public CompletableFuture<Reply> resubmit(RequestId request, Duration timeout) {
		RunningClient running = begun();
		return (running != null) ? running.writes.resubmit(request, timeout) : CompletableFuture
			.failedFuture(new OutcomeUnknownException(
					"Request %s cannot be resubmitted because the cluster client is not running. Its outcome remains unknown."
						.formatted(request),
					null, null));
	}

	@Override
	public CompletableFuture<QueryReply> query(String what, Query query, Duration timeout) {
		return read(what, query, false, timeout);
	}

	@Override
	public CompletableFuture<QueryReply> queryLeader(String what, Query query, Duration timeout) {
		return read(what, query, true, timeout);
	}

	private CompletableFuture<QueryReply> read(String what, Query query, boolean leaderFirst, Duration timeout) {
		RunningClient running = begun();
		return (running != null) ? running.called(running.reads.submit(what, query, leaderFirst, timeout))
				: CompletableFuture
					.failedFuture(new ReadFailedException("%s failed: %s".formatted(what, NOT_RUNNING), null));
	}

	@Override
	public CompletableFuture<List<Long>> keepAlive(List<Long> leaseIds, Duration timeout, BooleanSupplier held) {
		RunningClient running = begun();
		return (running != null) ? running.keepAlives.renew(leaseIds, timeout, held)
				: CompletableFuture.failedFuture(notApplied("The renewal of leases " + leaseIds));
	}

	@Override
	public CompletableFuture<HeartbeatReply> heartbeat(Heartbeat heartbeat, Duration timeout) {
		RunningClient running = begun();
		return (running != null) ? running.keepAlives.heartbeat(heartbeat, timeout)
				: CompletableFuture.failedFuture(notApplied("The heartbeat for " + heartbeat.getKey()));
	}

	private static NotAppliedException notApplied(String what) {
		return new NotAppliedException(Reason.SERVER_UNAVAILABLE, "%s was not applied: %s".formatted(what, NOT_RUNNING),
				null);
	}

	@Override
	public HeldLeases heldLeases() {
		RunningClient running = this.run;
		if (running != null) {
			return running.leases;
		}
		HeldLeases none = new HeldLeases();
		none.stop();
		return none;
	}

	@Override
	public Scheduler scheduler() {
		return this.scheduler;
	}

	@Override
	public StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver) {
		RunningClient running = begun();
		return (running != null) ? running.called(running.streams.scan(request, receiver))
				: STOPPED.scan(request, receiver);
	}

	@Override
	public StreamCall feed(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
		return feed(request, false, receiver);
	}

	@Override
	public StreamCall feedOfKey(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
		return feed(request, true, receiver);
	}

	private StreamCall feed(FeedRequest request, boolean singleKey, StreamReceiver<FeedChunk> receiver) {
		RunningClient running = begun();
		return (running != null) ? running.streams.feed.add(request, singleKey, receiver)
				: STOPPED.feed(request, receiver);
	}

	@Override
	public void encodeEventsWith(EventEncoder encoder) {
		this.eventEncoder = encoder;
	}

	@Override
	public EventEncoder eventEncoder() {
		return this.eventEncoder;
	}

	public void encodeTasksWith(Function<Object, TaskEdit> encoder) {
		this.taskEncoder = encoder;
	}

	@Override
	public Function<Object, TaskEdit> taskEncoder() {
		return Objects.requireNonNull(this.taskEncoder, "This cluster client does not support tasks");
	}

	@Override
	public Precedence precedence() {
		return this.precedence;
	}

	@Override
	public @Nullable LocalServer localServer() {
		RunningClient running = this.run;
		return (running != null && running.router.bypassesLocal()) ? null : this.local;
	}

	@Override
	public Executor callbacks() {
		return this.callbacks;
	}

	@Override
	public Executor services() {
		return this.services;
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

}
