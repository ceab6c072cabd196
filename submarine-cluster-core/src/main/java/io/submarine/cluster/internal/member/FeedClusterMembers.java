package io.submarine.cluster.internal.member;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.member.ClusterMembers;
import io.submarine.cluster.member.MemberEvent;
import io.submarine.cluster.member.MemberReport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * {@link ClusterMembers} implementation that serves lookups from a local table of
 * members. While the directory is running, it updates the table from the change feed.
 * After it has been stopped, it keeps the last known members. Public methods that are not
 * declared by {@link ClusterMembers} are for internal use by the library.
 */
public final class FeedClusterMembers implements ClusterMembers {

	private static final Logger logger = Loggers.get(ClusterMembers.class);

	private static final Duration MAX_WAIT = Duration.ofHours(1);

	private static final Duration REPORTS_TIMEOUT = Duration.ofSeconds(2);

	private static final TypeReference<Map<String, Object>> FIELDS = new TypeReference<>() {
	};

	private final ClusterClient client;

	private final Supplier<@Nullable String> self;

	private final Duration reportPeriod;

	private final Duration timeout;

	private final MemberReader reader;

	private final CountDownLatch loaded = new CountDownLatch(1);

	private final AtomicBoolean following = new AtomicBoolean();

	/**
	 * Whether {@link #start} or {@link #stop} has ever been called. Once this is set,
	 * lookups no longer start the directory implicitly.
	 */
	private volatile boolean begun;

	/**
	 * Opens when the members have changed or the directory has been stopped, and is then
	 * replaced.
	 */
	private volatile CountDownLatch changed = new CountDownLatch(1);

	/**
	 * Is replaced together with the update of the event queue, so that the listener
	 * receives each change exactly once.
	 */
	private volatile MemberTable table;

	@GuardedBy("this")
	private @Nullable MemberEventQueue events;

	private final AtomicInteger stops = new AtomicInteger();

	private final Object reportsLock = new Object();

	@GuardedBy("reportsLock")
	private CompletableFuture<Void> reading = CompletableFuture.completedFuture(null);

	@GuardedBy("reportsLock")
	private long readAt;

	private volatile Map<String, MemberReader.Reported> reports = Map.of();

	/**
	 * Creates a directory without starting it.
	 * @param client the client that reads the members
	 * @param self supplies the member ID of this instance, or {@code null} if this
	 * instance does not register
	 * @param reportPeriod the minimum time between two reads of the member reports
	 * @param timeout the timeout for a single read
	 */
	public FeedClusterMembers(ClusterClient client, Supplier<@Nullable String> self, Duration reportPeriod,
			Duration timeout) {
		this.client = client;
		this.self = self;
		this.reportPeriod = reportPeriod;
		this.timeout = timeout;
		this.table = MemberTable.empty(client.cluster());
		this.reader = new MemberReader(this.client, timeout, () -> this.table.revision(), this::onMembers,
				this::onChanges);
		this.readAt = this.client.scheduler().clock().nanoTime() - reportPeriod.toNanos();
	}

	/**
	 * Starts reading the members in the background and returns immediately. The first
	 * lookup also starts the directory. Does nothing if the directory is already running.
	 */
	public void start() {
		this.begun = true;
		if (this.following.compareAndSet(false, true)) {
			this.reader.start();
		}
	}

	/**
	 * Stops updating the members, but keeps the last known members for lookups. Threads
	 * that are blocked in {@code await} fail with a {@link ReadFailedException}.
	 */
	public void stop() {
		this.begun = true;
		this.following.set(false);
		this.reader.stop();
		this.stops.incrementAndGet();
		signalChange();
	}

	private synchronized void signalChange() {
		CountDownLatch awaited = this.changed;
		this.changed = new CountDownLatch(1);
		awaited.countDown();
	}

	/**
	 * Sets the listener for member events. The listener first receives events for the
	 * current members and then an event for each change. Events are delivered one at a
	 * time, in revision order, on a thread that the listener may block.
	 * @param listener the listener that replaces the previous listener, or {@code null}
	 * to remove it
	 */
	public void listen(@Nullable Consumer<MemberEvent> listener) {
		MemberEventQueue next = null;
		synchronized (this) {
			if (this.events != null) {
				this.events.close();
			}
			if (listener != null) {
				next = new MemberEventQueue(listener, this.client.services(), this.table);
			}
			this.events = next;
		}
		if (next != null) {
			next.deliver();
		}
	}

	/**
	 * Returns the name of the cluster that this directory belongs to.
	 * @return the cluster name
	 */
	public String cluster() {
		return this.client.cluster();
	}

	/**
	 * Returns the revision up to which the local table of members is up to date.
	 * @return the revision, or 0 if the members have not been read yet
	 */
	public long revision() {
		return Math.max(this.reader.readTo(), this.table.revision());
	}

	/**
	 * Returns the member that represents this instance.
	 * @return the member, or an empty {@code Optional} if this instance is not registered
	 */
	public Optional<ClusterMember> self() {
		String id = this.self.get();
		return (id != null) ? find(id) : Optional.empty();
	}

	/**
	 * Returns the name of the application that a member runs.
	 * @param member the member
	 * @return the name, or {@code null} if the member is no longer registered
	 */
	public @Nullable String applicationName(ClusterMember member) {
		MemberTable.Known known = table().find(member.kind(), member.id());
		return (known != null) ? MemberRecord.applicationName(known.record()) : null;
	}

	/**
	 * Returns where a member runs. Unlike {@link #find}, this method does not wait for
	 * the directory to load, so it also works while the cluster is unavailable.
	 * @param id the ID of the member
	 * @return the location, which is empty if the member is not known
	 */
	public MemberLocation locate(String id) {
		MemberTable.Known known = this.table.find(id);
		return (known != null) ? MemberLocation.of(known) : MemberLocation.UNKNOWN;
	}

	/** Returns whether a member is known to be drained, without waiting. */
	public boolean isDraining(String id) {
		MemberTable.Known known = this.table.find(id);
		return known != null && Draining.stateOf(known.record()) == ClusterMember.State.DRAINING;
	}

	@Override
	public List<ClusterMember> list() {
		return table().members().values().stream().map(MemberTable.Known::member).toList();
	}

	@Override
	public Optional<ClusterMember> find(String id) {
		return Optional.ofNullable(table().find(id)).map(MemberTable.Known::member);
	}

	@Override
	public Optional<Map<String, Object>> details(ClusterMember.Kind kind, String id) {
		var _ = readReports();
		return Optional.ofNullable(table().find(kind, id)).map((known) -> {
			ObjectNode all = known.record().deepCopy().put("STATUS", known.member().state().name());
			MemberReport report = report(known);
			if (report != null) {
				all.put(MemberRecord.HEARTBEAT, report.heartbeat().toString());
				report.usage().forEach((gauge, value) -> {
					if (value instanceof Number number && gauge.matches("CPU_(CAPACITY|USED)")) {
						all.put(gauge, number.doubleValue());
					}
					else if (value instanceof Number number && gauge.matches("MEMORY_(CAPACITY|USED)")) {
						all.put(gauge, number.longValue());
					}
				});
			}
			return JsonMapper.shared().convertValue(all, FIELDS);
		});
	}

	@Override
	public Optional<ClusterMember> await(String id, Duration wait) {
		return await(id, (member) -> true, wait);
	}

	/**
	 * Waits until the member with the given ID is registered and matches the given
	 * predicate.
	 * @param id the ID of the member
	 * @param wanted the predicate that the member must match, which may perform lookups
	 * in this directory
	 * @param wait the maximum time to wait
	 * @return the member, or an empty {@code Optional} if no matching member appeared in
	 * time, as for {@link #await(String, Duration)}
	 */
	public Optional<ClusterMember> await(String id, Predicate<ClusterMember> wanted, Duration wait) {
		if (wait.compareTo(Duration.ofMillis(1)) < 0 || wait.compareTo(MAX_WAIT) > 0) {
			throw new IllegalArgumentException(
					"The timeout must be between 1 ms and %s, but is %s".formatted(MAX_WAIT, wait));
		}
		this.client.startupWait().await(true);
		startUnlessStopped();
		String what = "Could not determine whether member '%s' has joined".formatted(id);
		int before = this.stops.get();
		long deadline = Clock.SYSTEM.nanoTime() + wait.toNanos();
		try {
			CountDownLatch nextChange;
			do {
				// Take the latch first, so that it covers any change after the lookup.
				nextChange = this.changed;
				MemberTable.Known known = this.table.find(id);
				if (known != null && wanted.test(known.member())) {
					return Optional.of(known.member());
				}
				if (this.stops.get() != before) {
					throw new ReadFailedException("%s because the member directory of cluster %s is stopped"
						.formatted(what, this.client.displayName()), null);
				}
			}
			while (nextChange.await(deadline - Clock.SYSTEM.nanoTime(), TimeUnit.NANOSECONDS));
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new ReadFailedException(what + " because the waiting thread was interrupted", ex);
		}
		checkCurrent("%s within %s".formatted(what, wait));
		return Optional.empty();
	}

	/**
	 * Throws an exception if the local table may be out of date. If this instance is not
	 * receiving changes, a member may have joined without appearing in the table, so an
	 * empty result would be misleading.
	 */
	private void checkCurrent(String what) {
		ClusterView view = this.client.view();
		if (this.loaded.getCount() > 0) {
			throw new ReadFailedException(
					("%s. The members could not be read because the cluster status on this instance is %s. "
							+ "The member may have joined.")
						.formatted(what, view.status()),
					null);
		}
		if (view.status() != ClusterStatus.AVAILABLE) {
			throw new ReadFailedException(
					("%s. The known members may be outdated because the cluster status on this instance is %s "
							+ "and the last contact with a Raft leader was %s ms ago. The member may have joined.")
						.formatted(what, view.status(), view.staleness().toMillis()),
					null);
		}
	}

	@Override
	public Map<String, MemberReport> reports() {
		MemberTable members = table();
		Callbacks.await(readReports(), REPORTS_TIMEOUT,
				(ex) -> logger.debug(
						"Could not refresh the member reports of cluster {}. The previous reports are used instead.",
						this.client.displayName(), ex));
		Map<String, MemberReport> found = new HashMap<>();
		members.members().values().forEach((known) -> {
			MemberReport report = report(known);
			if (report != null) {
				found.put(known.member().id(), report);
			}
		});
		return found;
	}

	/**
	 * Refreshes the member reports, at most once per report period. Reports are not part
	 * of the change feed, so they are read on demand.
	 */
	private CompletableFuture<Void> readReports() {
		synchronized (this.reportsLock) {
			long now = this.client.scheduler().clock().nanoTime();
			if (this.reading.isDone() && now - this.readAt >= this.reportPeriod.toNanos()) {
				this.readAt = now;
				this.reading = this.reader.read(0).thenAccept((members) -> this.reports = members.reports());
			}
			return this.reading;
		}
	}

	private @Nullable MemberReport report(MemberTable.Known member) {
		MemberReader.Reported reported = this.reports.get(member.key());
		return (reported != null && reported.lease() == member.member().incarnation()) ? reported.report() : null;
	}

	/**
	 * Returns the table of members. If the members have not been loaded yet, blocks until
	 * they are loaded or the timeout expires.
	 */
	private MemberTable table() {
		if (this.loaded.getCount() > 0) {
			this.client.startupWait().await(true);
			startUnlessStopped();
			awaitLoaded();
		}
		return this.table;
	}

	private void startUnlessStopped() {
		if (!this.begun) {
			start();
		}
	}

	private void awaitLoaded() {
		try {
			if (this.loaded.await(this.timeout.toMillis(), TimeUnit.MILLISECONDS)) {
				return;
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new ReadFailedException(
					"The thread was interrupted while waiting for the member directory of cluster %s to load"
						.formatted(this.client.displayName()),
					ex);
		}
		throw new ReadFailedException(
				("The members of cluster %s could not be read within %s. The cluster status on this "
						+ "instance is %s.")
					.formatted(this.client.displayName(), this.timeout, this.client.view().status()),
				null);
	}

	private void onMembers(MemberReader.Members members) {
		this.reports = members.reports();
		List<MemberEvent> news = new ArrayList<>();
		MemberTable.difference(this.table, members.table(), news::add);
		show(members.table(), news);
		this.loaded.countDown();
	}

	private void onChanges(List<FeedItem> items) {
		List<MemberEvent> news = new ArrayList<>();
		show(this.table.after(items, news::add), news);
	}

	private void show(MemberTable next, List<MemberEvent> news) {
		MemberEventQueue queue;
		synchronized (this) {
			this.table = next;
			queue = this.events;
			if (queue != null) {
				queue.add(next, news);
			}
			if (!news.isEmpty()) {
				signalChange();
			}
		}
		if (queue != null) {
			queue.deliver();
		}
	}

}
