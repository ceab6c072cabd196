package io.submarine.cluster.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.internal.lock.LockRequest;
import io.submarine.cluster.internal.lock.ThreadLocks;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Delete;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.LeaseRevoke;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.LeaderElection;
import org.jspecify.annotations.Nullable;

/**
 * Competes for two locks and in an election. A holder is checked against the committed
 * tickets after each task. Only the oldest ticket may hold a lock, which implies mutual
 * exclusion and increasing fencing tokens.
 */
final class LockWorkload implements Workload {

	static final Duration TTL = Duration.ofSeconds(6);

	/**
	 * A holder must treat its lock as lost when a third of the time to live remains, so
	 * that it has time to stop its work.
	 */
	private static final Duration TIME_TO_STOP = TTL.dividedBy(3).minusMillis(10);

	/** The name of one lock is a prefix of the name of the other lock. */
	private static final List<String> NAMES = List.of("x", "x", "x", "x/y");

	private final SimulatedProcess process;

	private final History history;

	private final TicketLocks locks;

	private final LeaderElection election;

	private final List<Caller> callers = new ArrayList<>();

	/** The token of the last leadership event, or 0 if that event reported a loss. */
	private long announcedToken;

	private @Nullable Hold leadership;

	LockWorkload(SimulatedProcess process) {
		this.process = process;
		this.history = process.history;
		this.locks = new TicketLocks(process.client, () -> process.name, TTL, SimulatedProcess.LIMIT, (event) -> {
			process.note("leads with token " + event.token());
			this.history.check(this.announcedToken == 0 || !event.leader(), "the loss of leadership is not reported");
			this.announcedToken = event.token();
		});
		this.election = this.locks.election("election");
	}

	void start() {
		this.locks.joinElections();
	}

	@Override
	public void act() {
		switch (this.process.random.nextInt(12)) {
			case 0, 1, 2, 3, 4 -> request(this.process.anyOf(NAMES), this.process.random.nextInt(4) > 0);
			case 5, 6 -> workWithLock();
			case 7 -> deleteForeignTicket();
			case 8 -> {
				var _ = this.locks.resign().whenComplete((done, failure) -> this.locks.joinElections());
				this.history.check(!this.election.isLeader(), "an instance leads after it has resigned");
			}
			default -> {
				if (!this.callers.isEmpty()) {
					this.process.anyOf(this.callers).end();
				}
			}
		}
	}

	void request(String name, boolean wait) {
		if (this.callers.size() >= 2) {
			return;
		}
		LockRequest request = new LockRequest(this.locks, name, wait);
		Caller caller = new Caller(request::end);
		var _ = request.result().whenComplete((lock, failure) -> this.process.loop.execute(() -> {
			if (lock != null) {
				caller.acquired(lock);
			}
			else {
				caller.end();
			}
		}));
	}

	private void workWithLock() {
		var _ = this.locks.withLock(this.process.anyOf(NAMES), this.process.upTo(3_000), (lock) -> {
			CompletableFuture<Boolean> work = new CompletableFuture<>();
			Caller caller = new Caller(() -> work.complete(true));
			caller.acquired(lock);
			this.process.loop.schedule(caller::end, this.process.upTo(1_000));
			return work;
		});
	}

	void releaseHeld() {
		this.callers.stream().filter(Caller::isHolder).toList().forEach(Caller::end);
	}

	void releaseAll() {
		List.copyOf(this.callers).forEach(Caller::end);
	}

	/** Deletes the tickets of this process without releasing their locks. */
	void deleteOwnTickets() {
		for (Caller caller : this.callers) {
			if (caller.isHolder() && !this.process.scheduler.isPaused()) {
				caller.hold.sabotaged = true;
				send(Command.newBuilder().setDelete(Delete.newBuilder().setKey(caller.hold.key)));
			}
		}
	}

	/** Tries to take a lock from another process, which the servers must prevent. */
	private void deleteForeignTicket() {
		for (Entry ticket : this.history.current().state.list(Keys.TICKETS, "", 1).getEntriesList()) {
			if (!ticket.getValue().toStringUtf8().contains("\"holder\":\"" + this.process.name + "\"")) {
				send(this.process.random.nextBoolean()
						? Command.newBuilder().setDelete(Delete.newBuilder().setKey(ticket.getKey()))
						: Command.newBuilder()
							.setLeaseRevoke(LeaseRevoke.newBuilder().setLeaseId(ticket.getLeaseId())));
			}
		}
	}

	private void send(Command.Builder command) {
		var _ = this.process.client.write("sabotage", command.setReservedKeys(true).build(), SimulatedProcess.LIMIT);
	}

	/** Returns the fencing tokens of the locks that this process would act on now. */
	List<Long> heldTokens() {
		return this.callers.stream().filter(Caller::isHolder).map((caller) -> caller.hold.token).toList();
	}

	long leaderToken() {
		return this.election.token();
	}

	@Override
	public void check() {
		for (Caller caller : this.callers) {
			if (caller.isHolder()) {
				this.history.check(!caller.seenLost, "a lost lock is held again", caller.lock);
				caller.hold.check();
			}
			else if (caller.lock != null && (caller.hasCallback || ThreadLocks.wasLost(caller.lock))) {
				caller.noteLoss();
			}
		}
		long token = this.election.token();
		if (token != 0) {
			if (this.leadership == null || this.leadership.token != token) {
				this.leadership = new Hold(this.election.key().orElseThrow(), token);
			}
			this.leadership.check();
		}
	}

	@Override
	public void checkRecovered() {
		ClusterState state = this.history.current().state;
		for (Caller caller : this.callers) {
			this.history.check(!caller.isHolder() || state.get(caller.hold.key) != null,
					"the deletion of a ticket is not noticed", caller.lock);
		}
		this.history.check(this.announcedToken == this.election.token(), "a change of leadership is not reported",
				this.process.name);
	}

	/** A caller that holds a lock or waits for it. */
	private final class Caller {

		private final Runnable release;

		private @Nullable ClusterLock lock;

		private @Nullable Hold hold;

		/** Without a callback, a lock can be held again after a lapse. */
		private boolean hasCallback;

		private boolean seenLost;

		private boolean reportedLost;

		Caller(Runnable release) {
			this.release = release;
			LockWorkload.this.callers.add(this);
		}

		void acquired(ClusterLock acquired) {
			if (isActive()) {
				LockWorkload.this.process.note("holds " + acquired);
				this.lock = acquired;
				this.hold = new Hold(acquired.key(), acquired.token());
				this.hasCallback = acquired.token() % 2 == 0;
				if (this.hasCallback) {
					acquired.onLost(() -> this.reportedLost = true);
				}
				LockWorkload.this.history.check(LockWorkload.this.callers.stream()
					.noneMatch((other) -> other != this && other.isHolder() && other.hold.key.equals(acquired.key())),
						"two callers share a ticket", acquired);
			}
		}

		private boolean isActive() {
			return LockWorkload.this.callers.contains(this);
		}

		boolean isHolder() {
			return this.lock != null && this.lock.isHeld();
		}

		void noteLoss() {
			if (!this.seenLost) {
				this.seenLost = true;
				Loop loop = LockWorkload.this.process.loop;
				// Use two consecutive timers, because the first timer fires immediately
				// after a process pause.
				loop.schedule(() -> loop.schedule(
						() -> LockWorkload.this.history.check(this.reportedLost || !this.hasCallback || !isActive(),
								"the loss of a lock is not reported", this.lock),
						1_000_000), 1_000_000);
			}
		}

		void end() {
			if (LockWorkload.this.callers.remove(this)) {
				this.release.run();
				LockWorkload.this.history.check(!isHolder(), "a released lock is held", this.lock);
			}
		}

	}

	/** The claim of this process to hold a lock or to lead the election. */
	private final class Hold {

		private final String key;

		private final long token;

		private final History.Write stored;

		private boolean sabotaged;

		private @Nullable ClusterState checked;

		private History.@Nullable Lease lease;

		Hold(String key, long token) {
			this.key = key;
			this.token = token;
			this.stored = LockWorkload.this.history.ticket(key);
			History.require(this.stored != null && this.stored.revision() == token,
					"a fencing token is not the revision of its ticket", key, token);
		}

		@SuppressWarnings("ReferenceEquality") // Comparing the contents would be slow.
		void check() {
			History history = LockWorkload.this.history;
			// If the ticket was deleted or the cluster's data was replaced, mutual
			// exclusion is not guaranteed until the holder detects the loss.
			if (this.sabotaged || this.stored.data() != history.current()) {
				return;
			}
			ClusterState state = history.current().state;
			if (state != this.checked) {
				this.checked = state;
				Entry ticket = state.get(this.key);
				History.require(ticket != null, "a lock is held without its ticket", this.key);
				this.lease = history.lease(ticket.getLeaseId());
				String queue = this.key.substring(0, this.key.indexOf('!') + 1);
				for (Entry other : state.list(queue, "", 100).getEntriesList()) {
					history.check(other.getCreateRevision() >= this.token, "a lock is held despite an older ticket",
							this.key, other.getKey());
				}
			}
			this.lease.neededUntil = history.now().plus(TIME_TO_STOP);
		}

	}

}
