package io.submarine.cluster.internal.lock;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

import io.submarine.cluster.internal.concurrent.Moment;
import io.submarine.cluster.internal.lease.LeaseKeeper;
import io.submarine.cluster.internal.lease.LeaseKeeper.Loss;
import io.submarine.cluster.internal.lease.LeaseKeeper.Policy;

/**
 * The lease of all tickets of this process. It is held for two thirds of its time to live
 * after the last confirmed request was sent. The first look that finds this time over
 * loses the lease, and no later answer brings it back.
 * <p>
 * {@link #isHeld} and {@link #lose} may be called on any thread.
 */
final class LockLease {

	static final String STOPPED = "this process has stopped using the cluster";

	static final String ENDED = "the cluster has ended the lease of this process";

	static final String TICKET_DELETED = "the cluster has deleted a ticket of this process, or ended its lease";

	static final String REPLACED = "the data of the cluster was replaced";

	private static final int RENEWALS = 6;

	/** A connection has few streams. */
	private static final int MAX_ELECTION_FEEDS = 8;

	final long id;

	/** Reports the releases of all locks. */
	final TicketFeed feed;

	private final Map<String, TicketFeed> electionFeeds = new LinkedHashMap<>();

	private final LockCalls lockCalls;

	private final Duration trusted;

	private final BiConsumer<LockLease, String> onLost;

	private final LeaseKeeper keeper;

	private long tickets;

	LockLease(LockCalls lockCalls, long id, Duration ttl, Moment sentAt, BiConsumer<LockLease, String> onLost) {
		this.lockCalls = lockCalls;
		this.id = id;
		this.trusted = ttl.multipliedBy(2).dividedBy(3);
		this.onLost = onLost;
		this.feed = new TicketFeed(lockCalls, Ticket.PREFIX, this::lose);
		this.keeper = new LeaseKeeper(id, sentAt, new Policy(ttl.dividedBy(RENEWALS), this.trusted, true),
				lockCalls.loop, this::renew, (loss) -> lost(describe(loss)));
	}

	void start() {
		this.keeper.revokeAtStop(this.lockCalls.client.heldLeases());
		// At once, because the grant may have used up most of the time.
		this.keeper.startNow();
	}

	private CompletableFuture<Long> renew(Duration left) {
		CompletableFuture<List<Long>> answer = this.lockCalls.client.keepAlive(List.of(this.id), left);
		this.feed.review();
		List.copyOf(this.electionFeeds.values()).forEach(TicketFeed::review);
		this.electionFeeds.values().removeIf(TicketFeed::isUnused);
		return answer.thenApply((ttls) -> ttls.get(0));
	}

	/**
	 * A candidate waits as long as its process lives, and must not be sent the release of
	 * every lock meanwhile.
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

	boolean isHeld() {
		return this.keeper.isHeld();
	}

	/** Lets the lease run out, so that its holders have time to stop. */
	void lose(String why) {
		if (this.keeper.close()) {
			lost(why);
		}
	}

	/** As {@link #lose}, but the client revokes the lease when it stops. */
	void end(String why) {
		if (this.keeper.stopRenewing()) {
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

	private String describe(Loss loss) {
		return switch (loss) {
			case UNCONFIRMED ->
				"the cluster has confirmed no heartbeat for %s ms, because it cannot be reached, has no quorum, this process was paused, its machine slept, or its clock was set forward"
					.formatted(this.trusted.toMillis());
			case ENDED -> ENDED;
			case REPLACED -> REPLACED;
			case STOPPED -> STOPPED;
		};
	}

}
