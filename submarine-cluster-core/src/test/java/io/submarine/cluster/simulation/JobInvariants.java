package io.submarine.cluster.simulation;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

import io.submarine.cluster.internal.job.JobRecord;
import io.submarine.cluster.internal.job.JobRecord.Control;
import io.submarine.cluster.internal.job.SimulatedRun;
import io.submarine.cluster.internal.protocol.Deletion;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.job.JobRun;
import io.submarine.cluster.job.JobRun.Outcome;

/** Checks each change of a job's record, and each run, against the committed state. */
final class JobInvariants {

	/**
	 * If the clock skew is larger than this, the time in a job's record may move
	 * backward, as documented.
	 */
	private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(10);

	private final Map<String, JobRecord> records = new HashMap<>();

	/** The fencing tokens of the runs whose start was recorded. */
	private final Set<Long> recorded = new HashSet<>();

	private final Set<Long> started = new HashSet<>();

	/** The ticket of each run in progress, by its fencing token. */
	private final Map<Long, Entry> running = new HashMap<>();

	private final Map<Long, Entry> tickets = new HashMap<>();

	private long revision;

	private long instructions;

	void submitted() {
		this.instructions++;
	}

	void committed(ClusterState state) {
		if (state.revision() == this.revision) {
			return;
		}
		FeedRequest request = FeedRequest.newBuilder().addPrefixes(Keys.JOBS).addPrefixes(Keys.TICKETS).build();
		for (FeedItem item : state.feed(request, this.revision + 1, 1_000, 1 << 20).getItemsList()) {
			if (item.hasDeletion()) {
				deleted(item.getDeletion());
			}
			else if (item.getPut().getKey().startsWith(Keys.TICKETS)) {
				this.tickets.put(item.getRevision(), item.getPut());
			}
			else {
				replaced(JobRecord.parse(item.getPut().getValue().toByteArray()));
			}
		}
		this.revision = state.revision();
	}

	/** Continues with the older records of a backup. */
	void restored(ClusterState state) {
		this.revision = state.revision();
		this.tickets.clear();
		this.running.clear();
		this.records.replaceAll((job, lost) -> JobRecord.parse(state.get(Keys.JOBS + job).getValue().toByteArray()));
	}

	private void deleted(Deletion deletion) {
		Predicate<Entry> isDeleted = (ticket) -> ticket.getKey().equals(deletion.getKey());
		this.tickets.values().removeIf(isDeleted);
		History.require(
				deletion.getCause() != Deletion.Cause.DELETED || this.running.values().stream().noneMatch(isDeleted),
				"the lock of a job is released during a run", deletion.getKey());
	}

	private void replaced(JobRecord after) {
		JobRecord before = this.records.put(after.name(), after);
		if (before == null) {
			return;
		}
		Duration back = Duration.between(after.coveredUntil(), before.coveredUntil());
		History.require((back.toMillis() <= 0 || back.compareTo(MAX_CLOCK_SKEW) > 0)
				&& after.missed() >= before.missed() && token(after) >= token(before), "the record of a job moves back",
				before, after);
		checkInstructions(before, after);
		if (token(after) != token(before)) {
			History.require(this.tickets.containsKey(token(after)), "a run is recorded without the job's lock", after);
			this.recorded.add(token(after));
		}
		else if (before.run() != null && before.run().outcome() != Outcome.RUNNING) {
			History.require(before.run().equals(after.run()), "the outcome of a run changes", before, after);
		}
	}

	private void checkInstructions(JobRecord before, JobRecord after) {
		Control old = before.control();
		Control current = after.control();
		History.require(after.runs().size() <= 12, "the history is not bounded", after);
		History.require(before.toInfo().lastFailure() == null || after.toInfo().lastFailure() != null,
				"the last failure is lost", before, after);
		History.require(
				current.changes() > old.changes()
						|| (current.changes() == old.changes() && current.paused() == old.paused()),
				"an instruction is overwritten", before, after);
		if (current.changes() > old.changes() && Objects.equals(old.disabled(), current.disabled())
				&& old.removed() == current.removed()) {
			History.require(--this.instructions >= 0, "an instruction is applied twice", before, after);
		}
		if (token(after) != token(before) && after.run().attempt() > 1) {
			JobRun first = before.run();
			History.require(
					first.outcome() == Outcome.RUNNING && first.planned().equals(after.run().planned())
							&& after.run().attempt() == first.attempt() + 1,
					"a run is repeated without an interruption", before, after);
			History.require(first.manual() || !old.paused(), "a run is repeated during a pause", before, after);
			History.require(old.requested() == null, "a request is lost", before, after);
		}
		else if (token(after) != token(before)) {
			History.require(after.run().manual() ? old.requested() != null : !old.paused(),
					"a run starts without a request or during a pause", before, after);
			History.require(current.requested() == null, "a request survives its run", after);
		}
		else {
			History.require(old.requested() == null || current.requested() != null, "a request is lost", before, after);
		}
	}

	private static long token(JobRecord record) {
		return (record.run() != null) ? record.run().token() : 0;
	}

	/** Called at the moment at which the library allows a run to start. */
	void started(String job, SimulatedRun run) {
		long token = run.lock().token();
		History.require(this.recorded.contains(token), "a job runs although the run was not recorded", job, token);
		History.require(this.started.add(token), "a job runs twice for one record", job, token);
		Entry ticket = this.tickets.get(token);
		History.require(ticket != null && run.lock().isHeld(), "a job starts without its lock", job, token);
		String queue = Keys.TICKETS + "jobs/" + job + "/!";
		History.require(
				ticket.getKey().startsWith(queue) && this.tickets.values()
					.stream()
					.noneMatch((other) -> other.getKey().startsWith(queue) && other.getCreateRevision() < token),
				"a job starts while another instance holds its lock", job, token);
		this.running.put(token, ticket);
	}

	void ended(SimulatedRun run) {
		this.running.remove(run.lock().token());
	}

}
