package io.submarine.cluster.internal.server.sql;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.submarine.cluster.internal.protocol.RequestLimits;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Clock;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Limits how fast guests, rate limits and topic messages make the log grow. Anybody can
 * cause such writes, and the log keeps them for ten minutes. Every instance measures the
 * rows of all instances, so each budget applies to the whole cluster. This class is
 * thread-safe.
 */
final class Budgets {

	static final long BYTES_PER_SECOND = 1L << 20;

	private final Map<Quota, Budget> all = new EnumMap<>(Quota.class);

	/** A flood of new entries leaves half of the budget to the existing ones. */
	private final Map<Quota, Budget> created = new EnumMap<>(Quota.class);

	private final Budget topics;

	Budgets(Clock clock) {
		for (Quota quota : List.of(Quota.ANONYMOUS_SESSIONS, Quota.RATE_LIMITS)) {
			// One guest's largest session must not exhaust the budget of all guests.
			long reserve = (quota == Quota.ANONYMOUS_SESSIONS) ? RequestLimits.VALUE_BYTES : 0;
			this.all.put(quota, new Budget(BYTES_PER_SECOND, reserve, clock));
			this.created.put(quota, new Budget(BYTES_PER_SECOND / 2, reserve, clock));
		}
		this.topics = new Budget(BYTES_PER_SECOND, 0, clock);
	}

	void applied(AppliedRow row) {
		for (Command command : row.content().getCommandsList()) {
			budgetsOf(command, row.before()).forEach((budget) -> budget.spend(command.getSerializedSize()));
		}
		row.content().getTopicItemsList().forEach((item) -> this.topics.spend(item.getSerializedSize()));
	}

	/** Returns why the command must not be written now, or {@code null} if it may. */
	@Nullable Refusal refusal(Command command, ClusterState state) {
		if (budgetsOf(command, state).stream().noneMatch(Budget::isSpent)) {
			return null;
		}
		boolean buckets = command.getTransaction().getSuccess(0).getPut().getQuota() == Quota.RATE_LIMITS;
		return RequestRefusals.queueFull(
				describe(buckets ? "rate limits" : "the sessions of guests") + ", of which new entries may use half");
	}

	@Nullable Refusal topicRefusal() {
		return this.topics.isSpent() ? RequestRefusals.unavailable(describe("topic messages")) : null;
	}

	private static String describe(String subject) {
		return "the cluster has reached the limit of 1 MB per second that it writes to the database for " + subject;
	}

	/** Sessions and buckets are written in a transaction that starts with their put. */
	private List<Budget> budgetsOf(Command command, ClusterState state) {
		List<Operation> operations = command.getTransaction().getSuccessList();
		Put put = operations.isEmpty() ? Put.getDefaultInstance() : operations.get(0).getPut();
		Budget budget = this.all.get(put.getQuota());
		if (budget == null) {
			return List.of();
		}
		// A flood must prevent neither the removal of a bucket, which deletes the key
		// that it has put, nor a logout that
		// keeps the session, which puts a guest's session and deletes the user's index
		// entry.
		String deleted = operations.getLast().getDelete().getKey();
		if (deleted.equals(put.getKey()) || deleted.startsWith(Keys.PRINCIPALS)) {
			return List.of();
		}
		// A session that changes its ID deletes its previous key.
		boolean exists = !deleted.isEmpty() || state.get(put.getKey()) != null;
		return exists ? List.of(budget) : List.of(budget, Objects.requireNonNull(this.created.get(put.getQuota())));
	}

	/** A leaky bucket that allows a burst of one second plus a reserve. */
	private static final class Budget {

		/**
		 * Bounds the debt of an instance that applies many rows at once after a pause.
		 */
		private static final int MAX_DEBT_SECONDS = 8;

		private final long bytesPerSecond;

		private final long reserve;

		private final Clock clock;

		@GuardedBy("this")
		private double debt;

		@GuardedBy("this")
		private long updatedNanos;

		Budget(long bytesPerSecond, long reserve, Clock clock) {
			this.bytesPerSecond = bytesPerSecond;
			this.reserve = reserve;
			this.clock = clock;
			this.updatedNanos = clock.nanoTime();
		}

		synchronized void spend(long bytes) {
			long now = this.clock.nanoTime();
			double repaid = (now - this.updatedNanos) / 1e9 * this.bytesPerSecond;
			this.debt = Math.min(Math.max(0, this.debt - repaid) + bytes,
					(double) MAX_DEBT_SECONDS * this.bytesPerSecond);
			this.updatedNanos = now;
		}

		synchronized boolean isSpent() {
			spend(0);
			return this.debt > this.bytesPerSecond + this.reserve;
		}

	}

}
