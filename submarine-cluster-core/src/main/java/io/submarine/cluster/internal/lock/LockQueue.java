package io.submarine.cluster.internal.lock;

import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import com.google.protobuf.ByteString;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.feed.FeedCursor;
import io.submarine.cluster.internal.lock.LockCalls.Listing;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.support.concurrent.BackOff;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.lock.ClusterLocks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The callers in this instance that are waiting for one lock. They share a single ticket
 * in the cluster-wide queue. This class carries out the protocol steps described in the
 * package documentation. Accessed only on the {@link LockCalls} executor.
 */
final class LockQueue {

	private static final Logger logger = Loggers.get(ClusterLocks.class);

	/**
	 * How long a lock must have been held before its holder opens a subscription, which
	 * delivers the releases of all locks in the cluster.
	 */
	static final Duration BRIEF_HOLD = Duration.ofMillis(50);

	private final String name;

	private final Owner owner;

	private final LockStatistics statistics;

	private final LockCalls lockCalls;

	private final Set<Waiter> waiters = new LinkedHashSet<>();

	private final BackOff backOff;

	/**
	 * Whether a step that precedes storing a ticket is in progress: checking whether the
	 * lock is free, obtaining the lease, or waiting to retry.
	 */
	private boolean preparing;

	private @Nullable Turn turn;

	private final LogLimiter failureWarning = new LogLimiter();

	LockQueue(String name, Owner owner, LockCalls lockCalls, LockStatistics statistics) {
		this.name = name;
		this.owner = owner;
		this.statistics = statistics;
		this.lockCalls = lockCalls;
		this.backOff = lockCalls.backOff();
	}

	void add(Waiter waiter) {
		this.waiters.add(waiter);
		Entry holder = (this.turn != null) ? this.turn.holder() : null;
		if (holder != null) {
			waiter.taken(holder);
		}
		advance();
	}

	void remove(Waiter waiter) {
		this.waiters.remove(waiter);
		advance();
	}

	void failAll(Throwable failure) {
		this.waiters.forEach((waiter) -> waiter.result.completeExceptionally(failure));
	}

	void leaseLost(LockLease lease, String why) {
		Turn lost = this.turn;
		if (lost != null && lost.lease == lease) {
			lost.lose(why);
			lost.end();
		}
	}

	void trustChanged() {
		if (this.turn != null) {
			this.turn.trustChanged();
		}
	}

	/**
	 * Starts over after a protocol step has thrown and the lease has been given up.
	 */
	void recover() {
		this.preparing = false;
		if (this.turn != null) {
			leaseLost(this.turn.lease, LossReasons.STEP_FAILED);
		}
		else {
			advance();
		}
	}

	private @Nullable Waiter first() {
		for (Iterator<Waiter> all = this.waiters.iterator(); all.hasNext(); all.remove()) {
			Waiter next = all.next();
			if (!next.result.isDone()) {
				return next;
			}
		}
		return null;
	}

	/**
	 * Starts the next protocol step, unless a step is already in progress.
	 */
	private void advance() {
		if (this.turn != null) {
			this.turn.decide();
			return;
		}
		if (this.preparing) {
			return;
		}
		Waiter first = first();
		if (first == null) {
			this.owner.forget(this.name, this);
			return;
		}
		this.preparing = true;
		if (first.kind == Waiter.Kind.NOW) {
			lookFirst();
		}
		else {
			begin();
		}
	}

	/**
	 * Checks whether the lock is free before storing a ticket. If the lock is taken, a
	 * caller that does not want to wait then causes no Raft log entry.
	 */
	private void lookFirst() {
		this.lockCalls.when(listTickets(), (listing) -> {
			if (listing.tickets().isEmpty()) {
				begin();
			}
			else {
				taken(listing.tickets().get(0));
				resume();
			}
		}, this::pause);
	}

	private CompletableFuture<Listing> listTickets() {
		return this.lockCalls.list(Ticket.prefixOf(this.name), Query.Consistency.LINEARIZABLE);
	}

	private void begin() {
		this.lockCalls.when(this.owner.lease(), (lease) -> {
			Waiter first = first();
			// After a recovery, two preparations can be in progress at the same time.
			if (this.turn == null && first != null && lease.isAlive()) {
				this.turn = new Turn(lease, first);
				this.turn.put();
			}
			resume();
		}, this::pause);
	}

	private void pause(Throwable failure) {
		failed(failure);
		this.preparing = first() != null;
		if (this.preparing) {
			this.lockCalls.retry(this::resume, this.backOff);
		}
		else {
			advance();
		}
	}

	private void resume() {
		this.preparing = false;
		advance();
	}

	private void taken(Entry holder) {
		this.waiters.forEach((waiter) -> waiter.taken(holder));
	}

	private void failed(Throwable failure) {
		this.waiters.forEach((waiter) -> waiter.failed(failure));
		// Do not warn if the cluster is unavailable, because that condition and its
		// reason are logged elsewhere.
		if (first() != null && failure instanceof NotAppliedException rejected && rejected.reason() != Reason.NO_QUORUM
				&& this.lockCalls.client.view().status() == ClusterStatus.AVAILABLE && this.failureWarning.once()) {
			logger.warn("This instance cannot join the queue for lock '{}' and will keep retrying. Cause: {}",
					this.name, failure.getMessage());
		}
	}

	/** Provides what the queues of all locks share. */
	interface Owner extends HeldLock.Source {

		/**
		 * Returns the current lease, or requests a new lease if none exists yet or the
		 * current lease is lost.
		 */
		CompletableFuture<LockLease> lease();

		/** Returns the member ID of this instance. */
		String self();

		/** Discards a queue that has neither waiters nor a ticket. */
		void forget(String name, LockQueue queue);

	}

	private enum State {

		STORING, LISTING, WAITING, HELD, DELETING

	}

	/**
	 * The lifecycle of one ticket, from storing it to deleting it. If the ticket's lease
	 * is lost, the queue continues with a new turn while the old turn cleans up.
	 */
	private final class Turn implements TicketFeed.Place {

		private final LockLease lease;

		private final TicketFeed feed;

		private final String key;

		private final String purpose;

		/**
		 * The lock's tickets by key, in queue order, from the holder's ticket up to and
		 * including this turn's ticket.
		 */
		private final SequencedMap<String, Entry> line = new LinkedHashMap<>();

		/**
		 * The keys of tickets that the change feed has reported as deleted, but that may
		 * still appear in the next listing.
		 */
		private final Set<String> deleted = new HashSet<>();

		private final CompletableFuture<Void> released = new CompletableFuture<>();

		private State state = State.STORING;

		private @Nullable HeldLock lock;

		private long heldSince;

		/**
		 * The change feed position of the last listing, kept until this turn starts
		 * following the change feed from that position.
		 */
		private @Nullable FeedCursor unfollowed;

		/**
		 * Whether the next wait starts with {@link #awaitPredecessor}. Election
		 * candidates skip that step, because they usually wait for a long time.
		 */
		private boolean expectsShortWait;

		private final String requestedName;

		Turn(LockLease lease, Waiter first) {
			this.lease = lease;
			this.feed = (first.kind == Waiter.Kind.CANDIDATE) ? lease.feedOfElection(LockQueue.this.name) : lease.feed;
			this.key = lease.nextKey(LockQueue.this.name);
			this.purpose = first.purpose;
			this.requestedName = first.name;
			this.expectsShortWait = first.kind != Waiter.Kind.CANDIDATE;
		}

		void put() {
			Put ticket = join();
			LockQueue.this.lockCalls.put(ticket, (reply) -> stored(ticket, reply), this::notPut);
		}

		/**
		 * Stores the ticket in the write that releases the previous turn. If that write
		 * fails, each turn deals with its own ticket.
		 */
		private void replace(Turn previous) {
			Put ticket = join();
			LockQueue.this.lockCalls.replace(previous.key, ticket, (reply) -> {
				previous.released.complete(null);
				stored(ticket, reply);
			}, (failure) -> {
				previous.delete();
				notPut(failure);
			});
		}

		private Put join() {
			this.feed.add(LockQueue.this.name, this);
			ByteString value = Ticket.value(this.requestedName, LockQueue.this.owner.self(), this.purpose,
					LockQueue.this.lockCalls.loop.clock().instant());
			return Put.newBuilder().setKey(this.key).setValue(value).setLeaseId(this.lease.id).build();
		}

		private void stored(Put ticket, Reply reply) {
			list(() -> listAfterPut(ticket.getValue(), reply));
		}

		/**
		 * Lists the tickets, without a request if the reply to the put shows that there
		 * are no others. That reply lacks the history of the listing's position, so the
		 * first ticket of a lease always needs a request.
		 */
		private CompletableFuture<Listing> listAfterPut(ByteString value, Reply reply) {
			if (!reply.getPut().getOnlyTicket() || this.lease.history == 0) {
				return LockQueue.this.lockCalls.listFrom(Ticket.prefixOf(LockQueue.this.name), reply.getRevision());
			}
			long token = reply.getPut().getCreateRevision();
			Entry ticket = Entry.newBuilder().setKey(this.key).setValue(value).setCreateRevision(token).build();
			return CompletableFuture
				.completedFuture(new Listing(List.of(ticket), FeedCursor.after(token).in(this.lease.history)));
		}

		private void notPut(Throwable failure) {
			this.feed.remove(LockQueue.this.name, this);
			if (!(failure instanceof NotAppliedException rejected)) {
				delete();
			}
			else if (rejected.reason() == Reason.LEASE_NOT_FOUND) {
				this.lease.lose(LossReasons.ENDED);
			}
			else if (isCurrent()) {
				LockQueue.this.turn = null;
				pause(failure);
			}
		}

		@Override
		public void list() {
			if (this.state == State.HELD) {
				checkTicket();
			}
			else {
				list(LockQueue.this::listTickets);
			}
		}

		/**
		 * Handles the start or the end of a lapse.
		 */
		void trustChanged() {
			if (this.state == State.HELD && this.lock != null) {
				this.lock.reportLapse();
				checkTicket();
			}
			else if (isWaiting()) {
				lineChanged();
			}
		}

		/**
		 * Checks that the ticket of a held lock still exists, because the lease has
		 * lapsed or the change feed subscription may have missed the deletion.
		 */
		private void checkTicket() {
			long period = this.lease.trustedPeriod();
			HeldLock held = this.lock;
			if (this.state != State.HELD || held == null || period == 0) {
				return;
			}
			LockQueue.this.lockCalls.when(listTickets(), (listing) -> {
				// Compare the token too, because replaced data can contain the same key.
				if (listing.tickets()
					.stream()
					.noneMatch((ticket) -> ticket.getKey().equals(this.key)
							&& ticket.getCreateRevision() == held.token())) {
					deleted(this.key);
				}
				else if (this.state == State.HELD && isCurrent()) {
					held.confirm(period);
					taken(oldest());
				}
				this.unfollowed = listing.cursor();
			}, (failure) -> LockQueue.this.lockCalls.retry(this::checkTicket, LockQueue.this.backOff));
		}

		@Override
		public void followIfHeld() {
			FeedCursor cursor = this.unfollowed;
			if (this.state == State.HELD && cursor != null
					&& LockQueue.this.lockCalls.nanoTime() - this.heldSince >= BRIEF_HOLD.toNanos()) {
				this.unfollowed = null;
				if (!this.feed.follow(cursor)) {
					checkTicket();
				}
			}
		}

		private void list(Supplier<CompletableFuture<Listing>> request) {
			if (first() == null || !this.lease.isAlive()) {
				delete();
				return;
			}
			this.state = State.LISTING;
			LockQueue.this.lockCalls.when(request.get(), this::listed, (failure) -> {
				report(failure);
				LockQueue.this.lockCalls.retry(this::list, LockQueue.this.backOff);
			});
		}

		private void listed(Listing listing) {
			this.lease.history = listing.cursor().history();
			this.line.clear();
			for (Entry ticket : listing.tickets()) {
				this.line.put(ticket.getKey(), ticket);
				if (ticket.getKey().equals(this.key)) {
					break;
				}
			}
			this.deleted.forEach(this.line::remove);
			this.deleted.clear();
			LockQueue.this.backOff.succeeded();
			LockQueue.this.failureWarning.reset();
			this.state = State.WAITING;
			lineChanged();
			if (isWaiting() && this.line.size() > 1 && this.expectsShortWait
					&& LockQueue.this.lockCalls.canListAfterDeletion()) {
				this.expectsShortWait = false;
				awaitPredecessor(listing.cursor());
			}
			else {
				followIfWaiting(listing.cursor());
			}
		}

		/**
		 * Asks the Raft leader to respond when the preceding ticket has been deleted. The
		 * change feed would report that deletion later, and to every waiter. A ticket
		 * that is still waiting afterward follows the change feed, regardless of the
		 * outcome of this request.
		 */
		private void awaitPredecessor(FeedCursor listed) {
			this.unfollowed = listed;
			String predecessor = List.copyOf(this.line.keySet()).get(this.line.size() - 2);
			LockCalls calls = LockQueue.this.lockCalls;
			calls.when(calls.listAfterDeletion(Ticket.prefixOf(LockQueue.this.name), listed.nextRevision() - 1,
					predecessor), (listing) -> {
						if (isWaiting() && listing.cursor().history() == listed.history()) {
							// Only remove tickets. If the subscription is open, it may
							// already have reported deletions that are newer than this
							// listing.
							this.line.keySet()
								.retainAll(listing.tickets().stream().map(Entry::getKey).collect(Collectors.toSet()));
							lineChanged();
							followIfWaiting(listing.cursor());
						}
						else {
							followIfWaiting(listed);
						}
					}, (failure) -> followIfWaiting(listed));
		}

		private void followIfWaiting(FeedCursor listed) {
			this.unfollowed = isWaiting() ? null : listed;
			if (isWaiting() && !this.feed.follow(listed)) {
				list();
			}
		}

		@Override
		public boolean isFollowing() {
			return (isWaiting() || this.state == State.HELD) && this.unfollowed == null;
		}

		private boolean isWaiting() {
			return this.state == State.WAITING;
		}

		@Override
		public void deleted(String ticket) {
			if (this.state == State.HELD) {
				if (ticket.equals(this.key)) {
					this.lease.lose(LossReasons.TICKET_DELETED);
				}
			}
			else if (!isWaiting()) {
				this.deleted.add(ticket);
			}
			else if (this.line.remove(ticket) != null) {
				lineChanged();
			}
		}

		private void lineChanged() {
			if (!this.line.containsKey(this.key)) {
				this.lease.lose(LossReasons.ENDED);
			}
			else if (this.line.size() > 1 && isCurrent()) {
				taken(oldest());
			}
			decide();
		}

		/**
		 * Decides how to proceed with a waiting ticket. Deletes the ticket if it is no
		 * longer usable, grants the lock to the first waiter if no older ticket remains,
		 * and otherwise keeps waiting. No lock is granted during a lapse.
		 */
		void decide() {
			while (isWaiting()) {
				Waiter first = first();
				long period = this.lease.trustedPeriod();
				if (first == null || !first.purpose.equals(this.purpose) || !this.lease.isAlive()) {
					delete();
				}
				else if (this.line.size() == 1 && period != 0) {
					offer(first, period);
				}
				else {
					return;
				}
			}
		}

		private void offer(Waiter waiter, long period) {
			HeldLock offered = new HeldLock(LockQueue.this.lockCalls, this.lease, this.key,
					oldest().getCreateRevision(), period, this::release, this::giveUp, LockQueue.this.owner);
			LockQueue.this.statistics.held.incrementAndGet();
			this.heldSince = LockQueue.this.lockCalls.nanoTime();
			if (waiter.result.complete(offered)) {
				this.state = State.HELD;
				this.lock = offered;
				taken(oldest());
			}
			else {
				LockQueue.this.statistics.held.decrementAndGet();
			}
		}

		/**
		 * Starts releasing the lock. This method is called on the thread that closes the
		 * lock, so it hands the work over to the executor.
		 */
		private CompletableFuture<?> release() {
			LockQueue.this.lockCalls.execute(() -> {
				if (isCurrent()) {
					LockQueue.this.statistics.held.decrementAndGet();
				}
				Waiter next = (isCurrent() && this.lease.isAlive()) ? first() : null;
				if (next == null || next.kind == Waiter.Kind.NOW) {
					delete();
					return;
				}
				leave();
				LockQueue.this.turn = new Turn(this.lease, next);
				LockQueue.this.turn.replace(this);
			});
			return this.released;
		}

		/**
		 * Handles the loss of a lock whose lease is still being renewed for other locks.
		 * If the holder never closes the lock, the ticket is deleted as if the lease had
		 * expired. Can be called from any thread.
		 */
		private void giveUp(String why) {
			LockQueue.this.lockCalls.execute(() -> {
				if (this.state == State.HELD && isCurrent()) {
					this.lease.givenUp.add(this.key);
					lose(why);
					end();
					LockQueue.this.lockCalls.loop.schedule(() -> LockQueue.this.lockCalls.execute(() -> {
						if (this.state == State.HELD) {
							delete();
						}
					}), this.lease.ttl);
				}
			});
		}

		/**
		 * Handles the loss of the lease by notifying the lock holder or deleting a
		 * waiting ticket. If a request is still in flight, the ticket is deleted when the
		 * response arrives.
		 */
		void lose(String why) {
			if (this.state == State.HELD && this.lock != null) {
				logger.warn("Lock '{}' is lost: {}. Another caller may now acquire the lock.", LockQueue.this.name,
						why);
				LockQueue.this.statistics.held.decrementAndGet();
				LockQueue.this.statistics.lost.incrementAndGet();
				this.lock.lost();
			}
			decide();
		}

		private void leave() {
			this.state = State.DELETING;
			this.lease.givenUp.remove(this.key);
			this.feed.remove(LockQueue.this.name, this);
		}

		private void delete() {
			leave();
			LockQueue.this.lockCalls.delete(this.key, () -> {
				this.released.complete(null);
				end();
			}, (failure) -> {
				this.released.completeExceptionally(failure);
				report(failure);
			}, LockQueue.this.lockCalls.backOff());
		}

		void end() {
			if (isCurrent()) {
				LockQueue.this.turn = null;
				advance();
			}
		}

		private void report(Throwable failure) {
			if (isCurrent()) {
				failed(failure);
			}
		}

		/**
		 * Returns the ticket of the current lock holder, or null if the holder is
		 * unknown.
		 */
		@Nullable Entry holder() {
			return ((isWaiting() || this.state == State.HELD) && this.lease.trustedPeriod() != 0) ? oldest() : null;
		}

		private Entry oldest() {
			return this.line.sequencedValues().getFirst();
		}

		private boolean isCurrent() {
			return LockQueue.this.turn == this;
		}

	}

}
