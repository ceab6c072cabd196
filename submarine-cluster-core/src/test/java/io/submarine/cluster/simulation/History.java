package io.submarine.cluster.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

import io.submarine.cluster.internal.concurrent.SimulatedScheduler;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.state.ClusterState;

/** What the cluster has really done, and the trace of a run. */
final class History implements SimulatedCluster.Observer {

	static final String PREFIX = "data/";

	/** By data set and revision. */
	private final Map<Long, NavigableMap<Long, ClusterState>> states = new LinkedHashMap<>();

	/** The state that each write has made, by its value. */
	private final Map<String, ClusterState> applied = new HashMap<>();

	private final Set<String> notApplied = new HashSet<>();

	/** The data set that has each ticket, by its key. */
	private final Map<String, Long> tickets = new HashMap<>();

	/** The data set that has granted each lease. */
	private final Map<Long, Long> leases = new HashMap<>();

	private final List<String> trace = new ArrayList<>();

	private final SimulatedScheduler time;

	History(SimulatedScheduler time) {
		this.time = time;
	}

	static void check(boolean condition, String broken, Object... details) {
		if (!condition) {
			throw new AssertionError(broken + ": " + List.of(details));
		}
	}

	void note(String event) {
		this.trace.add(this.time.elapsed().toNanos() / 1000 + " us: " + event);
	}

	List<String> trace() {
		return this.trace;
	}

	@Override
	public void committed(Command command, ClusterState before, ClusterState after) {
		this.states.computeIfAbsent(after.dataSet(), (dataSet) -> new TreeMap<>()).put(after.revision(), after);
		if (command.hasLeaseGrant()) {
			after.leaseIds().forEach((lease) -> this.leases.put(lease, after.dataSet()));
		}
		if (!command.hasPut() || after.revision() == before.revision()) {
			return;
		}
		String key = command.getPut().getKey();
		if (key.startsWith(PREFIX)) {
			String value = command.getPut().getValue().toStringUtf8();
			note("applied " + value);
			check(this.applied.put(value, after) == null, "a write is applied twice", value);
			check(!this.notApplied.contains(value), "a write is applied that was reported as not applied", value);
		}
		else {
			note("stored " + key);
			check(this.tickets.put(key, after.dataSet()) == null, "a ticket is stored twice", key);
		}
	}

	/** Returns the state that the write has made. */
	ClusterState confirmed(String value, long revision) {
		ClusterState state = this.applied.get(value);
		check(state != null && state.revision() == revision, "a write is confirmed that was not applied there", value,
				revision);
		return state;
	}

	void reportedAsNotApplied(String value) {
		check(!this.applied.containsKey(value), "a write that was applied is reported as not applied", value);
		this.notApplied.add(value);
	}

	/** A lease of replaced data does not count: its holder cannot know at once. */
	boolean hasEnded(long lease, ClusterState state) {
		return this.leases.get(lease) == state.dataSet() && state.hasLeaseEnded(lease);
	}

	long dataSetOfTicket(String key) {
		return this.tickets.get(key);
	}

	/** Whether the store has had just these entries at a revision, in any data set. */
	boolean had(Map<String, String> entries, long revision) {
		for (NavigableMap<Long, ClusterState> revisions : this.states.values()) {
			Map.Entry<Long, ClusterState> state = revisions.floorEntry(revision);
			if (state != null && revision <= revisions.lastKey() && entries(state.getValue()).equals(entries)) {
				return true;
			}
		}
		return false;
	}

	static Map<String, String> entries(ClusterState state) {
		Map<String, String> entries = new TreeMap<>();
		state.list(PREFIX, "", 100)
			.getEntriesList()
			.forEach((entry) -> entries.put(entry.getKey(), entry.getValue().toStringUtf8()));
		return entries;
	}

}
