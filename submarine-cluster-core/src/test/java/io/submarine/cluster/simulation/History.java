package io.submarine.cluster.simulation;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.event.SimulatedEvents;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.Deletion;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.LeaseResult;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.ClusterStateMachine.Applied;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.jspecify.annotations.Nullable;

/**
 * Records what the cluster has really done, and checks the invariants that the committed
 * commands must satisfy on their own. The workloads compare their results with this
 * record.
 * <p>
 * The history applies each command again to its own state, which is never trimmed and
 * never loaded from a snapshot. The results must not differ from the cluster's results.
 */
final class History implements SimulatedCluster.Observer {

	static final String PREFIX = "data/";

	/** The key whose value ends with the number of times that it was updated. */
	static final String COUNTER = PREFIX + "counter";

	/**
	 * The key that all processes increment. Each increment has a unique delta, so the
	 * difference between two consecutive values identifies the call that was applied.
	 */
	static final String SUM = "sum";

	/** How far the log time may drift, because servers apply log entries late. */
	private static final Duration LOG_TIME_DRIFT = Duration.ofMillis(300);

	private static final FeedRequest EVERYTHING = FeedRequest.newBuilder().addPrefixes("").setEvents(true).build();

	final List<DataSet> dataSets = new ArrayList<>();

	/** Whether no server has had to estimate the log time after a restart. */
	boolean logTimeIsExact = true;

	/** Is notified of each committed command, so that a fault can follow immediately. */
	Consumer<Command> onCommit = (command) -> {
	};

	/** Each applied write and each published event, by its unique ID. */
	private final Map<String, Write> writes = new HashMap<>();

	/** The position of each write among the writes of its sender. */
	private final Map<String, Position> positions = new HashMap<>();

	/** The number of the newest write of each sender that has been applied. */
	private final Map<Workload, Integer> newestApplied = new HashMap<>();

	private final Map<Long, String> incrementsByDelta = new HashMap<>();

	/** The value that each applied increment has produced, by its unique ID. */
	private final Map<String, Long> sums = new HashMap<>();

	private final Set<String> notApplied = new HashSet<>();

	/** The earliest time at which the entry of each write may expire. */
	private final Map<String, Duration> livesUntil = new HashMap<>();

	private final Map<String, Write> tickets = new HashMap<>();

	private final Map<Long, Lease> leases = new HashMap<>();

	private final List<String> trace = new ArrayList<>();

	private final SimulatedScheduler time;

	private @Nullable AssertionError violation;

	History(SimulatedScheduler time) {
		this.time = time;
	}

	static void require(boolean condition, String broken, Object... details) {
		if (!condition) {
			throw new AssertionError(broken + ": " + List.of(details));
		}
	}

	/**
	 * Records a violation for {@link #failIfViolated}. Throwing immediately would not
	 * work, because the library catches whatever a callback throws.
	 */
	void check(boolean condition, String broken, Object... details) {
		if (!condition && this.violation == null) {
			this.violation = new AssertionError(broken + ": " + Arrays.toString(details));
			note(this.violation.getMessage());
		}
	}

	void failIfViolated() {
		if (this.violation != null) {
			throw this.violation;
		}
	}

	Duration now() {
		return this.time.elapsed();
	}

	void note(String event) {
		this.trace.add(now().toNanos() / 1000 + " us: " + event);
	}

	List<String> trace() {
		return this.trace;
	}

	DataSet current() {
		return this.dataSets.get(this.dataSets.size() - 1);
	}

	@Override
	public void installed(ClusterState state) {
		Configure.Builder keepFeed = Configure.newBuilder().setLimits(DefaultLimits.limits());
		this.dataSets.add(new DataSet(ClusterStateMachine
			.apply(state, CommandBatch.newBuilder().addCommands(Command.newBuilder().setConfigure(keepFeed)).build())
			.state()));
	}

	@Override
	public void committed(CommandBatch batch, Applied applied) {
		check(!this.logTimeIsExact || batch.getTimeMillis() <= this.time.wallMillis() + LOG_TIME_DRIFT.toMillis(),
				"the log time jumps forward, so entries expire early", batch.getTimeMillis());
		DataSet data = current();
		for (int i = 0; i < batch.getCommandsCount(); i++) {
			Command command = batch.getCommands(i);
			ClusterState before = data.state;
			Applied alone = ClusterStateMachine.apply(before,
					batch.toBuilder().clearCommands().addCommands(command).build());
			data.state = alone.state();
			Reply reply = alone.replies().get(0);
			check(reply.toByteString().equals(applied.replies().get(i).toByteString()),
					"a batch or a snapshot changes the result of a command", reply, applied.replies().get(i));
			if (reply.hasLease() && data.state.leaseCount() > before.leaseCount()) {
				granted(reply.getLease(), data);
			}
			command.getLeaseExpire().getLeaseIdsList().forEach(this::expired);
			if (data.state.revision() > before.revision()) {
				data.state.feed(EVERYTHING, before.revision() + 1, 1_000, 1 << 20)
					.getItemsList()
					.forEach((item) -> changed(item, data));
			}
			incremented(before.get(SUM), data.state.get(SUM), data);
			this.onCommit.accept(command);
		}
		data.trimmedTo = applied.state().feedFirstRevision() - 1;
		if (batch.getCommandsCount() > 1) {
			// Few responses are really lost, so check what a retry would have returned.
			check(results(data.state, batch).equals(results(applied.state(), batch)),
					"a batch or a snapshot changes the result of a retry", batch);
		}
	}

	private static List<ByteString> results(ClusterState state, CommandBatch batch) {
		return ClusterStateMachine.apply(state, batch).replies().stream().map(Reply::toByteString).toList();
	}

	private void incremented(@Nullable Entry before, @Nullable Entry after, DataSet data) {
		if (after == null || after.equals(before)) {
			return;
		}
		long sum = Long.parseLong(idOf(after));
		String id = this.incrementsByDelta.get(sum - ((before != null) ? Long.parseLong(idOf(before)) : 0));
		check(id != null, "a counter changes by an amount that no call has added", before, after);
		applied(id, new Write(data, after.getModRevision()));
		this.sums.put(id, sum);
	}

	long newDelta(String id) {
		long delta = this.incrementsByDelta.size() + 1L;
		this.incrementsByDelta.put(delta, id);
		return delta;
	}

	/** Checks the value that an increment has returned, and returns its revision. */
	long revisionOfIncrement(String id, Long value) {
		check(value.equals(this.sums.get(id)), "an increment returns a value that it has not produced", id, value);
		failIfViolated();
		return this.writes.get(id).revision();
	}

	private void granted(LeaseResult result, DataSet data) {
		Lease lease = new Lease(data, now().plusMillis(result.getTtlMillis()));
		note("granted lease " + result.getId() + " for " + result.getTtlMillis());
		check(this.leases.put(result.getId(), lease) == null, "a lease ID is used twice", result.getId());
	}

	@Override
	public void renewed(long id, Duration arrival, long ttlMillis) {
		Lease lease = this.leases.get(id);
		Duration until = arrival.plusMillis(ttlMillis);
		if (ttlMillis > 0 && lease != null && until.compareTo(lease.promisedUntil) > 0) {
			check(!lease.expired || until.compareTo(now()) <= 0, "an expired lease is renewed", id);
			lease.promisedUntil = until;
		}
	}

	private void expired(long id) {
		Lease lease = this.leases.get(id);
		note("expired lease " + id);
		lease.expired = true;
		check(now().compareTo(lease.promisedUntil) >= 0, "a lease expires before the promised time", id,
				lease.promisedUntil);
		check(now().compareTo(lease.neededUntil) >= 0, "a lease expires before a lock holder has had time to stop", id,
				lease.neededUntil);
	}

	private void changed(FeedItem item, DataSet data) {
		String key = item.hasPut() ? item.getPut().getKey() : item.getDeletion().getKey();
		Write write = new Write(data, item.getRevision());
		if (item.hasEvent()) {
			String id = SimulatedEvents.idOf(item.getEvent());
			data.events.put(item.getRevision(), id);
			applied(id, write);
		}
		else if (key.startsWith(PREFIX)) {
			Map<String, Entry> entries = new TreeMap<>(data.entries.lastEntry().getValue());
			Entry before = item.hasPut() ? entries.put(key, item.getPut()) : entries.remove(key);
			data.entries.put(item.getRevision(), entries);
			data.changes.put(item.getRevision(), item.hasPut() ? idOf(item.getPut()) : key);
			if (item.hasPut()) {
				stored(item.getPut(), before, write);
			}
			else {
				deleted(before, item.getDeletion().getCause());
			}
		}
		else if (item.hasPut() && key.startsWith(Keys.TICKETS)) {
			note("stored " + key + " at " + item.getRevision());
			check(this.tickets.put(key, write) == null, "a ticket is stored twice", key);
		}
	}

	private void stored(Entry entry, @Nullable Entry before, Write write) {
		applied(idOf(entry), write);
		check(entry.getVersion() == ((before != null) ? before.getVersion() + 1 : 1)
				&& entry.getCreateRevision() == ((before != null) ? before.getCreateRevision() : write.revision()),
				"an entry has the wrong version or revision", entry);
		// A write that was retried across a replacement of the data has read other data.
		check(!entry.getKey().equals(COUNTER) || this.dataSets.size() > 1
				|| entry.getValue().toStringUtf8().endsWith(" " + entry.getVersion()), "an update is lost", entry);
	}

	private void deleted(Entry entry, Deletion.Cause cause) {
		note("deleted " + idOf(entry) + ": " + cause);
		Duration until = this.livesUntil.get(idOf(entry));
		if (cause == Deletion.Cause.EXPIRED) {
			check(until != null && (!this.logTimeIsExact || now().plus(LOG_TIME_DRIFT).compareTo(until) >= 0),
					"an entry expires early", entry, until);
		}
		else if (cause != Deletion.Cause.DELETED) {
			check(entry.getLeaseId() != 0 && current().state.hasLeaseEnded(entry.getLeaseId()),
					"an entry is deleted with a lease that it is not attached to", entry);
		}
	}

	void submitted(String id, Workload sender, int number) {
		this.positions.put(id, new Position(sender, number));
	}

	/**
	 * Checks a write when it is applied, so that the check includes writes that have
	 * timed out, were resubmitted, or come from a process that has crashed.
	 */
	private void checkOrder(String id) {
		Position position = this.positions.get(id);
		if (position != null) {
			int newest = this.newestApplied.merge(position.sender(), position.number(), Math::max);
			check(newest == position.number(), "writes are applied out of order", id, newest);
		}
	}

	private void applied(String id, Write write) {
		note("applied " + id + " at " + write.revision());
		check(this.writes.put(id, write) == null, "a write is applied twice", id);
		checkOrder(id);
		check(!this.notApplied.contains(id), "a write is applied that was reported as not applied", id);
	}

	void mustLive(String id, Duration ttl) {
		this.livesUntil.put(id, now().plus(ttl));
	}

	/** Returns where a write was applied, or {@code null} if it was not applied. */
	@Nullable Write write(String id) {
		return this.writes.get(id);
	}

	void reportedAsNotApplied(String id) {
		check(!this.writes.containsKey(id), "a write that was applied is reported as not applied", id);
		this.notApplied.add(id);
	}

	Write ticket(String key) {
		return this.tickets.get(key);
	}

	Lease lease(long id) {
		return this.leases.get(id);
	}

	/**
	 * Returns whether a lease has expired or was revoked. Leases of a replaced data set
	 * are ignored, because their holders cannot detect the replacement immediately.
	 */
	boolean hasEnded(long lease) {
		return lease(lease).data == current() && current().state.hasLeaseEnded(lease);
	}

	/** Returns whether any data set had entries at a revision that pass the test. */
	boolean had(long revision, Predicate<Map<String, Entry>> test) {
		return this.dataSets.stream().anyMatch((data) -> data.has(revision) && test.test(data.at(revision)));
	}

	static String idOf(Entry entry) {
		return idOf(entry.getValue().toByteArray());
	}

	static String idOf(byte[] value) {
		return new String(value, StandardCharsets.UTF_8).split(" ", 2)[0];
	}

	/** Converts entries to the form in which the application sees them. */
	static Map<String, String> ids(Map<String, Entry> entries) {
		Map<String, String> ids = new TreeMap<>();
		entries.forEach((key, entry) -> ids.put(key, idOf(entry)));
		return ids;
	}

	record Write(DataSet data, long revision) {
	}

	private record Position(Workload sender, int number) {
	}

	/** What the cluster and the application have promised about a lease. */
	static final class Lease {

		/** The time that a lock holder may still need to stop its work. */
		Duration neededUntil = Duration.ZERO;

		Duration promisedUntil;

		private final DataSet data;

		private boolean expired;

		private Lease(DataSet data, Duration promisedUntil) {
			this.data = data;
			this.promisedUntil = promisedUntil;
		}

	}

	/** The history of one data set. All maps are keyed by revision. */
	static final class DataSet {

		final NavigableMap<Long, Map<String, Entry>> entries = new TreeMap<>();

		/** The ID of each stored value, and the key of each deleted entry. */
		final NavigableMap<Long, String> changes = new TreeMap<>();

		final NavigableMap<Long, String> events = new TreeMap<>();

		ClusterState state;

		/** The last revision that the cluster has dropped from its change feed. */
		long trimmedTo;

		private DataSet(ClusterState state) {
			this.state = state;
			this.entries.put(state.revision(), stored());
		}

		Map<String, Entry> stored() {
			Map<String, Entry> stored = new TreeMap<>();
			this.state.list(PREFIX, "", 100).getEntriesList().forEach((entry) -> stored.put(entry.getKey(), entry));
			return stored;
		}

		boolean has(long revision) {
			return revision >= this.entries.firstKey() && revision <= this.state.revision();
		}

		Map<String, Entry> at(long revision) {
			return this.entries.floorEntry(revision).getValue();
		}

	}

}
