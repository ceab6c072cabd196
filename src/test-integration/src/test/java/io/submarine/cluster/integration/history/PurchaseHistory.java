package io.submarine.cluster.integration.history;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;

/**
 * Checks that tasks and events follow their database transactions, and that the outbox
 * and the cluster act as one store. The history must be complete, so all calls have
 * ended, the outbox is empty, and all receipts have run. Times are values of
 * {@link System#nanoTime()} in one JVM.
 *
 * @param changes the changes that the test has requested
 * @param committed the numbers in the business table, which decide whether a change in a
 * transaction has committed, whatever the response was
 * @param runs all runs of receipts, in any order
 * @param events the numbers of the events, in the order of the change feed
 * @param lookups the successful lookups of reminders
 */
public record PurchaseHistory(List<Change> changes, Set<Long> committed, List<Run> runs, List<Long> events,
		List<Lookup> lookups) {

	/** Returns a description of each violation. */
	public List<String> violations() {
		List<String> violations = new ArrayList<>();
		Map<Long, Change> byNumber = this.changes.stream()
			.collect(Collectors.toMap(Change::number, Function.identity()));
		// All runs of a stored task have the same planned time, even after a crash. A
		// task that is stored again becomes due at a later time.
		Set<List<Long>> stored = new HashSet<>();
		List<Change> receipts = this.runs.stream()
			.sorted(Comparator.comparingLong(Run::token))
			.filter((run) -> stored.add(List.of(run.number(), run.plannedMillis())))
			.map((run) -> byNumber.get(run.number()))
			.toList();
		List<Change> published = this.events.stream().map(byNumber::get).toList();
		checkExactlyOnce(Kind.RECEIPT, receipts, violations);
		checkExactlyOnce(Kind.EVENT, published, violations);
		byKey(receipts).values().forEach((group) -> checkOrder(group, violations));
		checkOrder(published, violations);
		Map<String, List<Change>> reminders = byKey(
				this.changes.stream().filter((change) -> change.kind().changesReminder()).toList());
		this.lookups.forEach((lookup) -> check(lookup, reminders.getOrDefault(lookup.id(), List.of()), violations));
		return violations;
	}

	private static Map<String, List<Change>> byKey(Collection<Change> changes) {
		return changes.stream().filter((change) -> change.key() != null).collect(Collectors.groupingBy(Change::key));
	}

	private void checkExactlyOnce(Kind kind, List<Change> arrivals, List<String> violations) {
		Set<Change> arrived = new HashSet<>();
		for (Change change : arrivals) {
			if (!arrived.add(change)) {
				violations.add(change + " was stored twice");
			}
			else if (!mayApply(change)) {
				violations.add(change + " has arrived, although it was rolled back or refused");
			}
		}
		this.changes.stream()
			.filter((change) -> change.kind() == kind && mustApply(change) && !arrived.contains(change))
			.forEach((change) -> violations.add(change + " was lost"));
	}

	/**
	 * Compares each arrival with the earlier arrival that began last, and with the
	 * previous arrival of its own transaction.
	 */
	private static void checkOrder(List<Change> arrivals, List<String> violations) {
		Map<Request, Change> previous = new HashMap<>();
		Change latest = null;
		for (Change change : arrivals.stream().distinct().toList()) {
			Change sibling = previous.put(change.request(), change);
			Change overtaker = (sibling != null && change.precedes(sibling)) ? sibling : latest;
			if (overtaker != null && change.precedes(overtaker)) {
				violations.add(change + " was overtaken by " + overtaker);
			}
			if (latest == null || change.request().begun() > latest.request().begun()) {
				latest = change;
			}
		}
	}

	/**
	 * A lookup must show a change that had not been replaced when the lookup began.
	 * Overlapping calls can apply in either order.
	 */
	private void check(Lookup lookup, List<Change> changes, List<String> violations) {
		List<Change> completed = changes.stream()
			.filter((change) -> mustApply(change) && change.request().ended() < lookup.begun())
			.toList();
		boolean explained = (lookup.number() == null && completed.isEmpty()) || changes.stream()
			.filter((change) -> lookup.shows(change) && mayApply(change) && change.request().begun() < lookup.ended())
			.anyMatch((change) -> completed.stream().noneMatch(change::precedes));
		if (!explained) {
			violations.add("%s contradicts the changes %s".formatted(lookup,
					changes.stream().filter(this::mayApply).toList()));
		}
	}

	private boolean mustApply(Change change) {
		return change.request().transaction() ? this.committed.contains(change.number())
				: change.request().response() == Response.RETURNED;
	}

	private boolean mayApply(Change change) {
		return mustApply(change)
				|| (!change.request().transaction() && change.request().response() == Response.UNKNOWN);
	}

	/** The kinds of changes. */
	public enum Kind {

		RECEIPT, EVENT, PUT, CANCEL;

		public boolean changesReminder() {
			return this == PUT || this == CANCEL;
		}

	}

	/** What the caller has learned about a request. */
	public enum Response {

		/** The call has returned, which a transaction also does after a rollback. */
		RETURNED,

		/** The direct call was certainly not applied. */
		REFUSED,

		/** The request may have been applied, or may still be applied later. */
		UNKNOWN

	}

	/** One transaction or one direct call. */
	public record Request(String instance, boolean transaction, long begun, long responded, Response response) {

		long ended() {
			return (this.response == Response.UNKNOWN) ? Long.MAX_VALUE : this.responded;
		}

	}

	/**
	 * One change within a request.
	 *
	 * @param number identifies the change, and increases within a transaction
	 * @param kind the kind of the change
	 * @param key the group of a receipt or the ID of a reminder, if any
	 * @param request the transaction or direct call that makes the change
	 */
	public record Change(long number, Kind kind, @Nullable String key, Request request) {

		boolean precedes(Change other) {
			return this.request.equals(other.request) ? this.number < other.number
					: this.request.ended() < other.request.begun();
		}

		@Override
		public String toString() {
			return "%s %s%s in %s".formatted(this.kind.name().toLowerCase(Locale.ROOT), this.number,
					(this.key != null) ? " of " + this.key : "", this.request);
		}

	}

	/** One run of a receipt. The tokens of a group show the order of its runs. */
	public record Run(long number, long plannedMillis, long token) {
	}

	/** A lookup that has found the reminder with a number, or no reminder. */
	public record Lookup(String instance, String id, @Nullable Long number, long begun, long ended) {

		boolean shows(Change change) {
			return (change.kind() == Kind.CANCEL) ? this.number == null
					: Long.valueOf(change.number()).equals(this.number);
		}

	}

}
