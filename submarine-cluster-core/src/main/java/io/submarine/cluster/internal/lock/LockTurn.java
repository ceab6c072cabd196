package io.submarine.cluster.internal.lock;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import com.google.protobuf.ByteString;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.feed.FeedCursor;
import io.submarine.cluster.internal.lock.LockCalls.Listing;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.support.concurrent.BackOff;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.lock.ClusterLocks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The lifecycle of one ticket, from storing it to deleting it. If the ticket's lease is
 * lost, the queue continues with a new turn while the old turn cleans up. Accessed only
 * on the {@link LockCalls} executor.
 */
final class LockTurn implements TicketFeed.Place {

	private static final Logger logger = Loggers.get(ClusterLocks.class);

	/**
	 * How long a lock must have been held before its holder opens a subscription, which
	 * delivers the releases of all locks in the cluster.
	 */
	static final Duration BRIEF_HOLD = Duration.ofMillis(50);

	private final Context context;

	private final Queue queue;

	private final LockCalls calls;

	private final String lockName;

	final LockLease lease;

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
	 * The change feed position of the last listing, kept until this turn starts following
	 * the change feed from that position.
	 */
	private @Nullable FeedCursor unfollowed;

	/**
	 * Whether the next wait starts with {@link #awaitPredecessor}. Election candidates
	 * skip that step, because they usually wait for a long time.
	 */
	private boolean expectsShortWait;

	private final String requestedName;

	LockTurn(Context context, LockLease lease, Waiter first) {
		this.context = context;
		this.queue = context.queue();
		this.calls = context.calls();
		this.lockName = context.name();
		this.lease = lease;
		this.feed = (first.kind == Waiter.Kind.CANDIDATE) ? lease.feedOfElection(this.lockName) : lease.feed;
		this.key = lease.nextKey(this.lockName);
		this.purpose = first.purpose;
		this.requestedName = first.name;
		this.expectsShortWait = first.kind != Waiter.Kind.CANDIDATE;
	}

	void put() {
		Put ticket = join();
		this.calls.put(ticket, (reply) -> stored(ticket, reply), this::notPut);
	}

	/**
	 * Stores the ticket in the write that releases the previous turn. If that write
	 * fails, each turn deals with its own ticket.
	 */
	private void replace(LockTurn previous) {
		Put ticket = join();
		this.calls.replace(previous.key, ticket, (reply) -> {
			previous.released.complete(null);
			stored(ticket, reply);
		}, (failure) -> {
			previous.delete();
			notPut(failure);
		});
	}

	private Put join() {
		this.feed.add(this.lockName, this);
		ByteString value = Ticket.value(this.requestedName, this.context.self().get(), this.purpose,
				this.calls.loop.clock().instant());
		return Put.newBuilder().setKey(this.key).setValue(value).setLeaseId(this.lease.id).build();
	}

	private void stored(Put ticket, Reply reply) {
		list(() -> listAfterPut(ticket.getValue(), reply));
	}

	/**
	 * Lists the tickets, without a request if the reply to the put shows that there are
	 * no others. That reply lacks the history of the listing's position, so the first
	 * ticket of a lease always needs a request.
	 */
	private CompletableFuture<Listing> listAfterPut(ByteString value, Reply reply) {
		if (!reply.getPut().getOnlyTicket() || this.lease.history == 0) {
			return this.calls.listFrom(Ticket.prefixOf(this.lockName), reply.getRevision());
		}
		long token = reply.getPut().getCreateRevision();
		Entry ticket = Entry.newBuilder().setKey(this.key).setValue(value).setCreateRevision(token).build();
		return CompletableFuture
			.completedFuture(new Listing(List.of(ticket), FeedCursor.after(token).in(this.lease.history)));
	}

	private void notPut(Throwable failure) {
		this.feed.remove(this.lockName, this);
		if (!(failure instanceof NotAppliedException rejected)) {
			delete();
		}
		else if (rejected.reason() == Reason.LEASE_NOT_FOUND) {
			this.lease.lose(LossReasons.ENDED);
		}
		else if (isCurrent()) {
			this.queue.refused(failure);
		}
	}

	@Override
	public void list() {
		if (this.state == State.HELD) {
			checkTicket();
		}
		else {
			list(this.context::listTickets);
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
	 * Checks that the ticket of a held lock still exists, because the lease has lapsed or
	 * the change feed subscription may have missed the deletion.
	 */
	private void checkTicket() {
		long period = this.lease.trustedPeriod();
		HeldLock held = this.lock;
		if (this.state != State.HELD || held == null || period == 0) {
			return;
		}
		this.calls.when(this.context.listTickets(), (listing) -> {
			// Compare the token too, because replaced data can contain the same key.
			if (listing.tickets()
				.stream()
				.noneMatch(
						(ticket) -> ticket.getKey().equals(this.key) && ticket.getCreateRevision() == held.token())) {
				deleted(this.key);
			}
			else if (this.state == State.HELD && isCurrent()) {
				held.confirm(period);
				this.queue.taken(oldest());
			}
			this.unfollowed = listing.cursor();
		}, (failure) -> this.calls.retry(this::checkTicket, this.context.backOff()));
	}

	@Override
	public void followIfHeld() {
		FeedCursor cursor = this.unfollowed;
		if (this.state == State.HELD && cursor != null
				&& this.calls.nanoTime() - this.heldSince >= BRIEF_HOLD.toNanos()) {
			this.unfollowed = null;
			if (!this.feed.follow(cursor)) {
				checkTicket();
			}
		}
	}

	private void list(Supplier<CompletableFuture<Listing>> request) {
		if (this.queue.first() == null || !this.lease.isAlive()) {
			delete();
			return;
		}
		this.state = State.LISTING;
		this.calls.when(request.get(), this::listed, (failure) -> {
			report(failure);
			this.calls.retry(this::list, this.context.backOff());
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
		this.queue.succeeded();
		this.state = State.WAITING;
		lineChanged();
		if (isWaiting() && this.line.size() > 1 && this.expectsShortWait && this.calls.canListAfterDeletion()) {
			this.expectsShortWait = false;
			awaitPredecessor(listing.cursor());
		}
		else {
			followIfWaiting(listing.cursor());
		}
	}

	/**
	 * Asks the Raft leader to respond when the preceding ticket has been deleted. The
	 * change feed would report that deletion later, and to every waiter. A ticket that is
	 * still waiting afterward follows the change feed, regardless of the outcome of this
	 * request.
	 */
	private void awaitPredecessor(FeedCursor listed) {
		this.unfollowed = listed;
		String predecessor = List.copyOf(this.line.keySet()).get(this.line.size() - 2);
		this.calls.when(
				this.calls.listAfterDeletion(Ticket.prefixOf(this.lockName), listed.nextRevision() - 1, predecessor),
				(listing) -> {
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
			this.queue.taken(oldest());
		}
		decide();
	}

	/**
	 * Decides how to proceed with a waiting ticket. Deletes the ticket if it is no longer
	 * usable, grants the lock to the first waiter if no older ticket remains, and
	 * otherwise keeps waiting. No lock is granted during a lapse.
	 */
	void decide() {
		while (isWaiting()) {
			Waiter first = this.queue.first();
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
		HeldLock offered = new HeldLock(this.calls, this.lease, this.key, oldest().getCreateRevision(), period,
				this::release, this::giveUp, this.context.source());
		this.context.statistics().held.incrementAndGet();
		this.heldSince = this.calls.nanoTime();
		if (waiter.result.complete(offered)) {
			this.state = State.HELD;
			this.lock = offered;
			this.queue.taken(oldest());
		}
		else {
			this.context.statistics().held.decrementAndGet();
		}
	}

	/**
	 * Starts releasing the lock. This method is called on the thread that closes the
	 * lock, so it hands the work over to the executor.
	 */
	private CompletableFuture<?> release() {
		this.calls.execute(() -> {
			if (isCurrent()) {
				this.context.statistics().held.decrementAndGet();
			}
			Waiter next = (isCurrent() && this.lease.isAlive()) ? this.queue.first() : null;
			if (next == null || next.kind == Waiter.Kind.NOW) {
				delete();
				return;
			}
			leave();
			LockTurn successor = new LockTurn(this.context, this.lease, next);
			this.queue.continueWith(successor);
			successor.replace(this);
		});
		return this.released;
	}

	/**
	 * Handles the loss of a lock whose lease is still being renewed for other locks. If
	 * the holder never closes the lock, the ticket is deleted as if the lease had
	 * expired. Can be called from any thread.
	 */
	private void giveUp(String why) {
		this.calls.execute(() -> {
			if (this.state == State.HELD && isCurrent()) {
				this.lease.givenUp.add(this.key);
				lose(why);
				end();
				this.calls.loop.schedule(() -> this.calls.execute(() -> {
					if (this.state == State.HELD) {
						delete();
					}
				}), this.lease.ttl);
			}
		});
	}

	/**
	 * Handles the loss of the lease by notifying the lock holder or deleting a waiting
	 * ticket. If a request is still in flight, the ticket is deleted when the response
	 * arrives.
	 */
	void lose(String why) {
		if (this.state == State.HELD && this.lock != null) {
			logger.warn("Lock '{}' is lost: {}. Another caller may now acquire the lock.", this.lockName, why);
			this.context.statistics().held.decrementAndGet();
			this.context.statistics().lost.incrementAndGet();
			this.lock.lost();
		}
		decide();
	}

	private void leave() {
		this.state = State.DELETING;
		this.lease.givenUp.remove(this.key);
		this.feed.remove(this.lockName, this);
	}

	private void delete() {
		leave();
		this.calls.delete(this.key, () -> {
			this.released.complete(null);
			end();
		}, (failure) -> {
			this.released.completeExceptionally(failure);
			report(failure);
		}, this.calls.backOff());
	}

	void end() {
		if (isCurrent()) {
			this.queue.ended();
		}
	}

	private void report(Throwable failure) {
		if (isCurrent()) {
			this.queue.failed(failure);
		}
	}

	/**
	 * Returns the ticket of the current lock holder, or null if the holder is unknown.
	 */
	@Nullable Entry holder() {
		return ((isWaiting() || this.state == State.HELD) && this.lease.trustedPeriod() != 0) ? oldest() : null;
	}

	private Entry oldest() {
		return this.line.sequencedValues().getFirst();
	}

	private boolean isCurrent() {
		return this.queue.isCurrent(this);
	}

	private enum State {

		STORING, LISTING, WAITING, HELD, DELETING

	}

	/**
	 * What all turns of one lock share.
	 *
	 * @param self supplies the member ID of this instance
	 */
	record Context(String name, Queue queue, LockCalls calls, LockStatistics statistics, BackOff backOff,
			HeldLock.Source source, Supplier<String> self) {

		CompletableFuture<Listing> listTickets() {
			return this.calls.list(Ticket.prefixOf(this.name), Query.Consistency.LINEARIZABLE);
		}

	}

	/** The callers for whom a turn works. Only the current turn may end or be refused. */
	interface Queue {

		/** Returns the caller that has waited longest. */
		@Nullable Waiter first();

		boolean isCurrent(LockTurn turn);

		/** Tells the callers who holds the lock. */
		void taken(Entry holder);

		/** Reports that the tickets have been listed. */
		void succeeded();

		/** Reports a failed request, which the turn repeats. */
		void failed(Throwable failure);

		/** Ends the current turn, whose ticket was certainly not stored. */
		void refused(Throwable failure);

		/** Ends the current turn, whose ticket is deleted or lost. */
		void ended();

		/** Replaces the current turn. */
		void continueWith(LockTurn next);

	}

}
