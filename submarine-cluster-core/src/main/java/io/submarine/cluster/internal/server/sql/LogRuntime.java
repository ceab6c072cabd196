package io.submarine.cluster.internal.server.sql;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import io.submarine.cluster.internal.protocol.InstanceReport;
import io.submarine.cluster.internal.protocol.KeepAlive;
import io.submarine.cluster.internal.protocol.KeepAliveReply;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RowContent;
import io.submarine.cluster.internal.server.ApplyEffects;
import io.submarine.cluster.internal.server.DataRequests;
import io.submarine.cluster.internal.server.Instrumentation;
import io.submarine.cluster.internal.server.StateChecksums;
import io.submarine.cluster.internal.server.StateView;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.read.StateReader;
import io.submarine.cluster.internal.server.read.TopicRelay;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.sqllog.LogStoreException;
import io.submarine.cluster.internal.sqllog.RowId;
import io.submarine.cluster.internal.sqllog.Seal;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.stats.DatabaseView;
import io.submarine.cluster.internal.stats.ServerStats;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Moment;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Holds the components of an instance from one load of the state to the next, and passes
 * each applied row to them.
 */
final class LogRuntime implements LogFollower.Listener, LogAppender.Host {

	/** Every instance accepts its own commands at all times, like a permanent leader. */
	static final long TERM = 1;

	/** Shorter failures are left to the retries, and do not change the status. */
	private static final Duration TOLERATED = Duration.ofSeconds(2);

	private static final String BEHIND = "This instance is catching up with the writes of the other instances. "
			+ "If that persists, give it more CPU time or a faster connection to the database.";

	private static final Duration READ_RETRY = Duration.ofMillis(50);

	private static final Duration READ_ROUND = Duration.ofSeconds(5);

	/**
	 * With a batch of topic messages, a row still fits into MariaDB's packet of 16 MB.
	 */
	private static final int MAX_COMMAND_BYTES = 10 << 20;

	private static final Logger logger = Loggers.get(LogRuntime.class);

	final Ending.Holder end = new Ending.Holder();

	final Replica replica;

	final Instances instances;

	final LogFollower follower;

	final LogAppender appender;

	final LogPoller poller;

	final StateReader reader;

	final Budgets budgets;

	final LogTopics topics;

	final Compactor compactor;

	final DataRequests requests;

	private final LogContext context;

	private final LogSize size;

	private final GroupCommit commits;

	private final ApplyEffects effects;

	private final Housekeeper housekeeper;

	private final StateChecksums checksums;

	private final StateComparison comparison;

	private final Announcer announcer;

	private final Renewals renewals;

	/** The index at which this instance had caught up, or 0 while it replays the log. */
	private volatile long joinedIndex;

	private LogRuntime(LogContext context, LogThreads threads, Snapshots.Loaded loaded, BooleanSupplier reloaded) {
		LogSettings settings = context.settings();
		Instrumentation instrumentation = context.instrumentation();
		Clock clock = context.clock();
		RandomGenerator random = context.scheduler().newRandom();
		long writer = context.identity().writer();
		RowId anchor = loaded.seal().row();
		this.context = context;
		this.replica = new Replica(loaded.state());
		this.replica.publish(loaded.state(), anchor.index());
		this.instances = new Instances(writer, loaded.seal());
		this.size = new LogSize(anchor.index());
		this.follower = new LogFollower(context.store(), this.replica, anchor, settings.formatLevel(), this, this.end,
				clock);
		this.appender = new LogAppender(context.store(), this.follower, writer, this, this.end, threads.writer(),
				random);
		this.poller = new LogPoller(this.follower, this.appender, this.instances, context.store(), threads.reader(),
				threads.polls());
		this.announcer = new Announcer(context.store(), writer, this.instances, threads.writer());
		this.renewals = new Renewals(context, this.replica, this.follower, this.appender, this.end, threads.renewer());
		this.commits = new GroupCommit(settings.writes(), threads.timer(), new CommandWriter(this.appender,
				this.replica, this.instances, new BulkPacing(clock.nanoTime()), threads.timer(), instrumentation));
		this.reader = new StateReader(this.replica, () -> this.replica.state().history(), this.poller,
				(read) -> threads.timer().schedule(read, READ_RETRY), threads.readers(), threads.streams(), READ_ROUND,
				() -> {
				}, clock);
		TopicRelay relay = new TopicRelay(settings.topicBufferBytes(), context.scheduler(), threads.streams());
		this.budgets = new Budgets(clock);
		this.topics = new LogTopics(relay, this.appender, this.budgets);
		// A restore numbers session events again, so each load needs its own series.
		this.effects = new ApplyEffects(relay, (state) -> relay.id(), instrumentation);
		this.housekeeper = new Housekeeper(context, this.replica, this.instances, this.appender, this.commits);
		this.compactor = new Compactor(context, loaded.seal(), this.appender, this.instances, this.size);
		this.checksums = new StateChecksums(() -> !this.instances.isAlone(), threads.maintenance());
		this.comparison = new StateComparison(context, this.checksums, this.instances, reloaded, this.end);
		this.requests = new DataRequests(MAX_COMMAND_BYTES, this.replica, this.commits, this.reader, instrumentation,
				clock);
	}

	/**
	 * Loads the newest snapshot, applies the rows after it, and appends a first row,
	 * which proves that the database accepts writes.
	 * @param reloaded see {@link StateComparison}
	 * @return the runtime, which may already have ended
	 * @throws LogStoreException if a statement fails
	 */
	static LogRuntime load(LogContext context, LogThreads threads, BooleanSupplier reloaded) {
		LogRuntime runtime = new LogRuntime(context, threads, context.snapshots().loadNewest(), reloaded);
		runtime.join();
		return runtime;
	}

	private void join() {
		this.follower.poll();
		Joining.admit(this.context, this.follower, this.replica, this.end);
		if (this.end.hasHappened()) {
			return;
		}
		ClusterState state = this.replica.state();
		this.joinedIndex = this.follower.anchor().index();
		this.effects.skipEndedSessions(state);
		this.effects.countEventsAfter(state.revision());
		this.housekeeper.liveness().restart();
		this.appender.appendNow();
		this.commits.startLeading(TERM);
		if (this.instances.isHousekeeper()) {
			this.housekeeper.configure();
		}
	}

	@Override
	public void applied(AppliedRow row) {
		this.instances.applied(row);
		this.size.applied(row);
		if (this.context.settings().isClient()) {
			checkHeap(row.state());
		}
		if (this.joinedIndex == 0) {
			return;
		}
		RowContent content = row.content();
		this.housekeeper.liveness()
			.applied(row.index(), row.row().timeMillis(), content.getRenewalsList(), row.applied().replies(),
					content.getHeartbeatsList());
		this.effects.applied(row.before(), row.applied());
		this.budgets.applied(row);
		this.checksums.applied(row.state(), row.index());
		if (content.getTopicItemsCount() > 0) {
			this.topics.applied(content.getTopicItemsList());
		}
		if (content.hasReport() && row.row().writer() != this.context.identity().writer()) {
			this.comparison.compare(row.row().writer(), content.getReport());
			checkAddress(row.row().writer(), content.getReport());
		}
	}

	/** The limits of the cluster follow the heaps of the servers, but not of clients. */
	private void checkHeap(ClusterState state) {
		LogSettings settings = this.context.settings();
		long bytes = Math.max(state.snapshotBytes(), state.storeBytes() + state.transientBytes());
		if (bytes > settings.heapBytes() / 2) {
			this.end.report(Ending.Kind.PERMANENT,
					("the cluster's data needs %s MB, which is more than half of this client's heap of %s MB. In "
							+ "database mode, clients hold all data, so increase the heap size (-Xmx)")
						.formatted(bytes >> 20, settings.heapBytes() >> 20));
		}
	}

	/** Containers on different machines often have the same address and port. */
	private void checkAddress(long writer, InstanceReport report) {
		Identity identity = this.context.identity();
		if (!this.context.settings().isClient() && report.getAddress().equals(identity.address().toString())
				&& this.instances.isOlder(writer)) {
			identity.chooseAnotherAddress();
			this.appender.reportSoon();
			logger.info("Another running instance of cluster '{}' has the ID {}, so this instance uses the ID {}",
					this.context.settings().displayName(), report.getAddress(), identity.address());
		}
	}

	@Override
	public void published(long bytes) {
		this.reader.published(bytes);
	}

	@Override
	public int formatLevel() {
		return this.replica.state().formatLevel();
	}

	@Override
	public InstanceReport report() {
		InstanceReport.Builder report = this.context.identity().report().setJoinedIndex(this.joinedIndex);
		this.comparison.addTo(report);
		return report.build();
	}

	@Override
	public boolean announcesWith(RowContent content) {
		return this.announcer.announcesWith(content);
	}

	/** Handles the notification of another instance. Any thread can call this method. */
	void announced(long index) {
		this.announcer.heard(index);
		this.poller.announced(index);
	}

	@Override
	public void confirmed(AppliedRow row, Moment sent) {
		this.effects.countEvents(row.applied().replies());
		this.renewals.confirmed(row, sent);
		this.announcer.confirmed(row, sent.nanos());
	}

	/** Runs the periodic checks, and returns the nanoseconds until the next call. */
	long tick() {
		this.appender.tick();
		this.renewals.tick();
		this.reader.tick();
		this.topics.relay().expire();
		return this.housekeeper.tick();
	}

	/** Returns why the database cannot be used, or {@code null} if it can. */
	@Nullable String problem() {
		Trouble polls = this.follower.trouble();
		Trouble appends = this.appender.trouble();
		if (appends.lastsLongerThan(TOLERATED)) {
			boolean behind = this.appender.isCatchingUpLongerThan(Duration.ZERO) && !appends.hasFailed()
					&& !polls.lastsLongerThan(TOLERATED.dividedBy(2));
			return behind ? BEHIND : appends.cause();
		}
		return polls.lastsLongerThan(TOLERATED) ? polls.cause() : null;
	}

	/** Renews leases, and responds once the renewal is confirmed. */
	void keepAlive(KeepAlive request, Consumer<KeepAliveReply> onRenewed, Consumer<Refusal> onRefused) {
		this.context.instrumentation().heartbeatsReceived(request.getHeartbeatsCount());
		this.renewals.renew(request, onRenewed, onRefused);
	}

	/** Tells the other instances not to wait for this one. */
	Future<?> leave() {
		CompletableFuture<Boolean> written = new CompletableFuture<>();
		this.appender.submit((row) -> row.setReport(InstanceReport.newBuilder().setStopped(true)), (row) -> {
			this.end.report(Ending.Kind.STOPPED, "it has been stopped");
			written.complete(true);
		}, (refusal) -> written.complete(false));
		return written;
	}

	/** Fails everything that is waiting. Called after the runtime has ended. */
	void close(Refusal refusal) {
		this.commits.close(refusal);
		this.reader.close(refusal);
		this.topics.relay().close();
	}

	ServerStats stats() {
		ClusterState state = this.replica.state();
		long index = this.replica.appliedIndex();
		DatabaseView database = databaseView();
		return new ServerStats(index, index, index,
				(this.instances.isHousekeeper() && problem() == null) ? this.instances.servers().size() : 0, Map.of(),
				this.commits.stats(), this.reader.feedStats(), StateView.store(state), StateView.members(state),
				new ServerStats.Disk(-1, database.logBytes(), -1, database.snapshotAt()), ServerStats.NONE.port());
	}

	DatabaseView databaseView() {
		long first = this.compactor.firstIndex();
		Seal newest = this.compactor.newestSeal();
		return new DatabaseView(problem(), Duration.ofNanos(this.follower.stalenessNanos()),
				Math.max(0, this.replica.appliedIndex() - first + 1), this.size.bytesAfter(first),
				(newest != null) ? Instant.ofEpochMilli(newest.timeMillis()) : null, this.compactor.delay());
	}

}
