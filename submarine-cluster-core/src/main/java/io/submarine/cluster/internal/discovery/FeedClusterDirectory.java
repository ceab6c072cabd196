package io.submarine.cluster.internal.discovery;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.discovery.ClusterDirectory;
import io.submarine.cluster.discovery.MemberEvent;
import io.submarine.cluster.discovery.MemberReport;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.feed.FeedItem;
import io.submarine.cluster.internal.registration.MemberRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A table of members that follows the feed while it is started. After a stop, it keeps
 * the members known last. The public methods that {@link ClusterDirectory} does not have
 * are for the library itself.
 */
public final class FeedClusterDirectory implements ClusterDirectory {

	private static final Logger logger = LoggerFactory.getLogger(ClusterDirectory.class);

	private static final Duration MAX_WAIT = Duration.ofHours(1);

	private static final Duration REPORTS_LIMIT = Duration.ofSeconds(2);

	private static final TypeReference<Map<String, Object>> FIELDS = new TypeReference<>() {
	};

	private final ClusterClient client;

	private final Supplier<@Nullable String> self;

	private final Duration reportPeriod;

	private final Duration timeout;

	private final MemberReader reader;

	private final CountDownLatch loaded = new CountDownLatch(1);

	private final AtomicBoolean following = new AtomicBoolean();

	/** Once it was started or stopped, look-ups do not start it. */
	private volatile boolean begun;

	private final Lock lock = new ReentrantLock();

	/** The table has changed, or the directory was stopped. */
	private final Condition changed = this.lock.newCondition();

	// This and the next two are written with the lock held, so that the listener receives
	// each change once.
	private volatile MemberTable table;

	private @Nullable MemberEventQueue events;

	private int stops;

	private final Object reportsLock = new Object();

	private CompletableFuture<Void> reading = CompletableFuture.completedFuture(null);

	private long readAt;

	private volatile Map<String, MemberReader.Reported> reports = Map.of();

	/**
	 * Creates a directory that is not started.
	 * @param client the client
	 * @param self returns the id of this process; null if it is not registered
	 * @param reportPeriod the minimum time between two reads of the reports
	 * @param timeout the time limit of one read
	 */
	public FeedClusterDirectory(ClusterClient client, Supplier<@Nullable String> self, Duration reportPeriod,
			Duration timeout) {
		this.client = client;
		this.self = self;
		this.reportPeriod = reportPeriod;
		this.timeout = timeout;
		this.table = MemberTable.empty(client.cluster());
		this.reader = new MemberReader(this.client, timeout, () -> this.table.revision(), new Updates());
		this.readAt = this.client.scheduler().clock().nanoTime() - reportPeriod.toNanos();
	}

	/**
	 * Begins to read the members. Returns at once. The first look-up does the same. Does
	 * nothing if the directory is started.
	 */
	public void start() {
		this.begun = true;
		if (this.following.compareAndSet(false, true)) {
			this.reader.start();
		}
	}

	/** Stops reading. Keeps the present members, and ends all calls that wait. */
	public void stop() {
		this.begun = true;
		this.following.set(false);
		this.reader.stop();
		this.lock.lock();
		try {
			this.stops++;
			this.changed.signalAll();
		}
		finally {
			this.lock.unlock();
		}
	}

	/**
	 * Passes the present members and then each change to a listener: one event at a time,
	 * in the order of revisions, on a thread that may block.
	 * @param listener replaces the previous listener; null for none
	 */
	public void listen(@Nullable Consumer<MemberEvent> listener) {
		MemberEventQueue next = null;
		this.lock.lock();
		try {
			if (this.events != null) {
				this.events.close();
			}
			if (listener != null) {
				next = new MemberEventQueue(listener, this.client.callbacks(), this.table);
			}
			this.events = next;
		}
		finally {
			this.lock.unlock();
		}
		if (next != null) {
			next.deliver();
		}
	}

	/**
	 * The cluster of this directory.
	 * @return the name of the cluster
	 */
	public String cluster() {
		return this.client.cluster();
	}

	/**
	 * The revision of the present members.
	 * @return the revision; 0 before they were read
	 */
	public long revision() {
		return Math.max(this.reader.readTo(), this.table.revision());
	}

	/**
	 * This process as a member.
	 * @return the member; empty while this process is not registered
	 */
	public Optional<ClusterMember> self() {
		String id = this.self.get();
		return (id != null) ? find(id) : Optional.empty();
	}

	@Override
	public List<ClusterMember> all() {
		return table().members().values().stream().map(MemberTable.Known::member).toList();
	}

	@Override
	public Optional<ClusterMember> find(String id) {
		return Optional.ofNullable(table().find(id)).map(MemberTable.Known::member);
	}

	@Override
	public Optional<Map<String, Object>> details(ClusterMember.Kind kind, String id) {
		var unused = readReports();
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
	 * Waits for a certain registration of a member.
	 * @param id the id of the member
	 * @param wanted accepts the registration; may read this directory
	 * @param wait how long to wait
	 * @return as {@link #await(String, Duration)}
	 */
	public Optional<ClusterMember> await(String id, Predicate<ClusterMember> wanted, Duration wait) {
		if (wait.compareTo(Duration.ofMillis(1)) < 0 || wait.compareTo(MAX_WAIT) > 0) {
			throw new IllegalArgumentException("time limit %s is not between 1 ms and %s".formatted(wait, MAX_WAIT));
		}
		startUnlessStopped();
		String what = "wait for member '%s' failed".formatted(id);
		this.lock.lock();
		try {
			int before = this.stops;
			long left = wait.toNanos();
			while (true) {
				MemberTable.Known known = this.table.find(id);
				if (known != null && wanted.test(known.member())) {
					return Optional.of(known.member());
				}
				if (this.stops != before) {
					throw new ReadFailedException(
							"%s: the directory of cluster %s is stopped".formatted(what, cluster()), null);
				}
				if (left <= 0) {
					break;
				}
				left = this.changed.awaitNanos(left);
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new ReadFailedException(what + ": interrupted", ex);
		}
		finally {
			this.lock.unlock();
		}
		checkCurrent("%s within %s".formatted(what, wait));
		return Optional.empty();
	}

	/** A member may have joined if no changes arrive. */
	private void checkCurrent(String what) {
		ClusterView view = this.client.view();
		if (this.loaded.getCount() > 0) {
			throw new ReadFailedException(
					"%s: the members could not be read, because the cluster is %s to this process. The member may have joined"
						.formatted(what, view.status()),
					null);
		}
		if (view.status() != ClusterStatus.AVAILABLE) {
			throw new ReadFailedException(
					"%s: the known members may be outdated, because the cluster is %s to this process, and the last contact with a leader was %s ms ago. The member may have joined"
						.formatted(what, view.status(), view.staleness().toMillis()),
					null);
		}
	}

	@Override
	public Map<String, MemberReport> reports() {
		MemberTable members = table();
		try {
			readReports().get(REPORTS_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
		}
		catch (ExecutionException | TimeoutException ex) {
			logger.debug("The reports of the members of cluster {} were not updated", cluster(), ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		Map<String, MemberReport> found = new HashMap<>();
		members.members().values().forEach((known) -> {
			MemberReport report = report(known);
			if (report != null) {
				found.put(known.member().id(), report);
			}
		});
		return found;
	}

	/** Reports are not part of the feed. They are read only on request. */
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

	/** Returns the members when they have been read. */
	private MemberTable table() {
		if (this.loaded.getCount() > 0) {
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
			throw new ReadFailedException("look-up in the directory of cluster %s was interrupted".formatted(cluster()),
					ex);
		}
		throw new ReadFailedException(
				"the members of cluster %s could not be read within %s: the cluster is %s to this process"
					.formatted(cluster(), this.timeout, this.client.view().status()),
				null);
	}

	/** Called by the reader, one call at a time. */
	private final class Updates implements MemberReader.Receiver {

		@Override
		public void onMembers(MemberReader.Members members) {
			FeedClusterDirectory.this.reports = members.reports();
			List<MemberEvent> news = new ArrayList<>();
			MemberTable.difference(FeedClusterDirectory.this.table, members.table(), news::add);
			show(members.table(), news);
			FeedClusterDirectory.this.loaded.countDown();
		}

		@Override
		public void onChanges(List<FeedItem> items) {
			List<MemberEvent> news = new ArrayList<>();
			show(FeedClusterDirectory.this.table.after(items, news::add), news);
		}

		private void show(MemberTable next, List<MemberEvent> news) {
			MemberEventQueue queue;
			FeedClusterDirectory.this.lock.lock();
			try {
				FeedClusterDirectory.this.table = next;
				queue = FeedClusterDirectory.this.events;
				if (queue != null) {
					queue.add(next, news);
				}
				if (!news.isEmpty()) {
					FeedClusterDirectory.this.changed.signalAll();
				}
			}
			finally {
				FeedClusterDirectory.this.lock.unlock();
			}
			if (queue != null) {
				queue.deliver();
			}
		}

	}

}
