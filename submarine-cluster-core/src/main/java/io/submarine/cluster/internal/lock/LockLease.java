package io.submarine.cluster.internal.lock;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.submarine.cluster.internal.client.lease.LeaseKeeper;
import io.submarine.cluster.internal.client.lease.LeaseKeeper.Loss;
import io.submarine.cluster.internal.client.lease.LeaseKeeper.Policy;
import io.submarine.cluster.internal.protocol.LockTrust;
import io.submarine.cluster.internal.support.concurrent.Moment;

/**
 * The lease to which all tickets of this instance are attached. The lease is considered
 * held for two thirds of its time to live, measured from when the last confirmed grant or
 * renewal request was sent, but never for longer than the cluster allows. After that
 * time, the lease has lapsed. Renewals continue during a lapse, because a successful
 * renewal proves that the lease has existed without interruption.
 * <p>
 * {@link #trustedPeriod}, {@link #isAlive} and {@link #lose} can be called from any
 * thread.
 */
final class LockLease {

	/**
	 * The number of renewals that are sent during the time for which the lease is
	 * trusted.
	 */
	private static final int RENEWALS = 4;

	/**
	 * The maximum number of elections that get a dedicated change feed subscription. Each
	 * subscription makes a client reopen its stream with a longer filter.
	 */
	private static final int MAX_ELECTION_FEEDS = 8;

	final long id;

	final Duration ttl;

	/**
	 * The shared change feed subscription that reports ticket deletions for all locks.
	 */
	final TicketFeed feed;

	/**
	 * The keys of locks that are lost, but whose holders may still be stopping their
	 * work.
	 */
	final Set<String> givenUp = new HashSet<>();

	/**
	 * The ID of the history in which this lease's tickets were last listed, or 0 before
	 * the first listing.
	 */
	long history;

	private final Map<String, TicketFeed> electionFeeds = new LinkedHashMap<>();

	private final LockCalls lockCalls;

	private final Supplier<Duration> trusted;

	private final BiConsumer<LockLease, String> onLost;

	private final LeaseKeeper keeper;

	private long tickets;

	LockLease(LockCalls lockCalls, long id, Duration ttl, Moment sentAt, BiConsumer<LockLease, String> onLost) {
		this.lockCalls = lockCalls;
		this.id = id;
		this.ttl = ttl;
		Duration wanted = LockTrust.of(ttl);
		this.trusted = () -> lockCalls.client.limitLockTrust(wanted);
		this.onLost = onLost;
		this.feed = new TicketFeed(lockCalls, Ticket.PREFIX, this::lose);
		this.keeper = new LeaseKeeper(id, sentAt,
				new Policy((wallMillis) -> this.trusted.get().toNanos() / RENEWALS, this.trusted, false),
				lockCalls.loop, this::renew, (loss) -> lost(describe(loss)));
	}

	void start(Runnable onTrustChanged) {
		this.keeper.watchLapses(() -> this.lockCalls.execute(onTrustChanged));
		this.keeper.revokeAtStop(this.lockCalls.client.heldLeases());
		// Renew immediately, because waiting for the grant may have used up most of the
		// period during which the lease is considered held.
		this.keeper.startNow();
	}

	private CompletableFuture<Long> renew(Duration timeout, BooleanSupplier held) {
		CompletableFuture<List<Long>> answer = this.lockCalls.client.keepAlive(List.of(this.id), timeout, held);
		this.feed.review();
		List.copyOf(this.electionFeeds.values()).forEach(TicketFeed::review);
		this.electionFeeds.values().removeIf(TicketFeed::isUnused);
		return answer.thenApply((ttls) -> ttls.get(0));
	}

	/**
	 * Returns the change feed subscription to use for an election. A candidate can wait
	 * for the lifetime of its instance, so it gets a dedicated subscription to avoid
	 * receiving the release of every other lock during that time. Falls back to the
	 * shared subscription once the limit has been reached.
	 */
	TicketFeed feedOfElection(String name) {
		if (this.electionFeeds.size() < MAX_ELECTION_FEEDS) {
			this.electionFeeds.computeIfAbsent(name,
					(absent) -> new TicketFeed(this.lockCalls, Ticket.prefixOf(name), this::lose));
		}
		return this.electionFeeds.getOrDefault(name, this.feed);
	}

	String nextKey(String name) {
		this.tickets++;
		return Ticket.prefixOf(name) + this.id + "-" + this.tickets;
	}

	long trustedPeriod() {
		return this.keeper.trustedPeriod();
	}

	boolean isAlive() {
		return this.keeper.isAlive();
	}

	/**
	 * Marks the lease as lost and stops renewing it. The lease is left to expire instead
	 * of being revoked, so that lock holders have time to stop their work.
	 */
	void lose(String why) {
		if (this.keeper.close()) {
			lost(why);
		}
	}

	/**
	 * Marks the lease as lost, like {@link #lose}, but lets the client revoke the lease
	 * when the client stops, unless a holder may still be stopping its work.
	 */
	void end(String why) {
		if (this.givenUp.isEmpty() ? this.keeper.stopRenewing() : this.keeper.close()) {
			lost(why);
		}
	}

	private void lost(String why) {
		this.lockCalls.execute(() -> {
			this.feed.close();
			this.electionFeeds.values().forEach(TicketFeed::close);
			this.onLost.accept(this, why);
		});
	}

	String describe(Loss loss) {
		return switch (loss) {
			case UNCONFIRMED -> ("the cluster has not confirmed a heartbeat for %s ms (possible causes: the cluster is "
					+ "unavailable, this process was paused, the machine was suspended, or "
					+ "the system clock was set forward)")
				.formatted(this.trusted.get().toMillis());
			case ENDED -> LossReasons.ENDED;
			case REPLACED -> LossReasons.REPLACED;
			case STOPPED -> LossReasons.STOPPED;
		};
	}

}
