package io.submarine.cluster.integration.history;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.submarine.cluster.integration.history.PurchaseHistory.Change;
import io.submarine.cluster.integration.history.PurchaseHistory.Kind;
import io.submarine.cluster.integration.history.PurchaseHistory.Lookup;
import io.submarine.cluster.integration.history.PurchaseHistory.Request;
import io.submarine.cluster.integration.history.PurchaseHistory.Response;
import io.submarine.cluster.integration.history.PurchaseHistory.Run;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Shows that {@link PurchaseHistory} reports each violation, and nothing else. */
class PurchaseHistoryTests {

	private final List<Change> changes = new ArrayList<>();

	private final Set<Long> committed = new HashSet<>();

	private final List<Run> runs = new ArrayList<>();

	private final List<Long> events = new ArrayList<>();

	private final List<Lookup> lookups = new ArrayList<>();

	@ParameterizedTest
	@EnumSource(names = { "RECEIPT", "EVENT" })
	void committedChangeMustArriveExactlyOnce(Kind kind) {
		Change change = commit(kind, transaction(1, 2));
		assertViolation(change + " was lost");
		arrive(change);
		assertNoViolation();
		arrive(change);
		assertViolation(change + " was stored twice");
	}

	@ParameterizedTest
	@EnumSource(names = { "RECEIPT", "EVENT" })
	void rolledBackChangeMustNotArrive(Kind kind) {
		Change change = add(kind, transaction(1, 2));
		assertNoViolation();
		arrive(change);
		assertViolation(change + " has arrived, although it was rolled back");
	}

	@Test
	void businessTableDecidesAnUnknownOutcome() {
		Change change = add(Kind.EVENT, new Request("a", true, 1, 2, Response.UNKNOWN));
		arrive(change);
		assertViolation("although it was rolled back");
		this.committed.add(change.number());
		assertNoViolation();
		this.events.clear();
		assertViolation("was lost");
	}

	@Test
	void responseDecidesADirectCall() {
		Change unknown = add(Kind.RECEIPT, direct(1, 2, Response.UNKNOWN));
		Change refused = add(Kind.RECEIPT, direct(3, 4, Response.REFUSED));
		Change returned = add(Kind.RECEIPT, direct(3, 5, Response.RETURNED));
		assertViolation(returned + " was lost");
		arrive(returned, unknown);
		assertNoViolation();
		arrive(refused);
		assertViolation(refused + " has arrived");
	}

	@Test
	void runCanBeRepeatedWithTheSamePlannedTime() {
		Change change = commit(Kind.RECEIPT, transaction(1, 2));
		this.runs.addAll(List.of(new Run(change.number(), 500, 1), new Run(change.number(), 500, 2)));
		assertNoViolation();
	}

	@ParameterizedTest
	@EnumSource(names = { "RECEIPT", "EVENT" })
	void laterTransactionMustNotOvertake(Kind kind) {
		Change first = commit(kind, transaction(2, 3));
		Change second = commit(kind, transaction(4, 5));
		Change overlapping = commit(kind, transaction(1, 6));
		arrive(second, overlapping, first);
		assertViolation(first + " was overtaken by " + second);
	}

	@ParameterizedTest
	@EnumSource(names = { "RECEIPT", "EVENT" })
	void changesOfOneTransactionMustKeepTheirOrder(Kind kind) {
		Change first = commit(kind, transaction(1, 4));
		Change second = commit(kind, transaction(1, 4));
		arrive(commit(kind, transaction(2, 3)), second, first);
		assertViolation(first + " was overtaken by " + second);
	}

	@Test
	void receiptsOfDifferentGroupsOrWithoutAGroupHaveNoOrder() {
		List<Change> receipts = List.of(new Change(1, Kind.RECEIPT, null, direct(1, 2, Response.RETURNED)),
				new Change(2, Kind.RECEIPT, null, direct(3, 4, Response.RETURNED)),
				new Change(3, Kind.RECEIPT, "a", direct(5, 6, Response.RETURNED)),
				new Change(4, Kind.RECEIPT, "b", direct(7, 8, Response.RETURNED)));
		this.changes.addAll(receipts);
		receipts.reversed().forEach(this::arrive);
		assertNoViolation();
	}

	@Test
	void reminderMustBeFoundOnceItsCommitHasReturned() {
		Change put = commit(Kind.PUT, transaction(2, 5));
		find(null, 3);
		find(put, 3);
		find(put, 6);
		assertNoViolation();
		find(null, 6);
		assertViolation("contradicts");
	}

	@Test
	void reminderMustNotBeFoundBeforeItsTransactionHasBegun() {
		find(commit(Kind.PUT, transaction(5, 6)), 1);
		assertViolation("contradicts");
	}

	@Test
	void rolledBackReminderMustNotBeFound() {
		find(add(Kind.PUT, transaction(1, 2)), 3);
		assertViolation("contradicts");
	}

	@Test
	void earlierPutMustNotOverwriteALaterCancellation() {
		Change put = commit(Kind.PUT, transaction(1, 2));
		add(Kind.CANCEL, direct(3, 4, Response.RETURNED));
		find(null, 5);
		assertNoViolation();
		find(put, 7);
		assertViolation("contradicts");
	}

	@Test
	void earlierCancellationMustNotOverwriteALaterPut() {
		commit(Kind.CANCEL, transaction(1, 2));
		find(commit(Kind.PUT, transaction(1, 2)), 3);
		assertNoViolation();
		find(null, 5);
		assertViolation("contradicts");
	}

	@Test
	void overlappingAndUnknownCallsCanApplyLast() {
		find(add(Kind.PUT, direct(1, 2, Response.UNKNOWN)), 9);
		find(commit(Kind.PUT, transaction(3, 5)), 9);
		find(commit(Kind.PUT, transaction(4, 6)), 9);
		assertNoViolation();
	}

	private static Request transaction(long begun, long ended) {
		return new Request("a", true, begun, ended, Response.RETURNED);
	}

	private static Request direct(long begun, long ended, Response response) {
		return new Request("b", false, begun, ended, response);
	}

	private Change add(Kind kind, Request request) {
		this.changes.add(new Change(this.changes.size() + 1, kind, (kind != Kind.EVENT) ? "key" : null, request));
		return this.changes.getLast();
	}

	private Change commit(Kind kind, Request request) {
		Change change = add(kind, request);
		this.committed.add(change.number());
		return change;
	}

	private void arrive(Change... arrivals) {
		for (Change change : arrivals) {
			if (change.kind() == Kind.EVENT) {
				this.events.add(change.number());
			}
			else {
				// The logs do not list the runs in the order of their tokens.
				this.runs.addFirst(new Run(change.number(), this.runs.size(), this.runs.size()));
			}
		}
	}

	private void find(@Nullable Change put, long begun) {
		this.lookups.add(new Lookup("c", "key", (put != null) ? Long.valueOf(put.number()) : null, begun, begun + 1));
	}

	private void assertViolation(String text) {
		assertThat(violations()).singleElement().asString().contains(text);
	}

	private void assertNoViolation() {
		assertThat(violations()).isEmpty();
	}

	private List<String> violations() {
		return new PurchaseHistory(this.changes, this.committed, this.runs, this.events, this.lookups).violations();
	}

}
