package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.FollowerTerm;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.TermQuery;

/**
 * Asks a follower for its term on behalf of {@linkplain ShortRead short reads}. One
 * request is in flight at a time. The reads that begin in the meantime share the next
 * request, because only a term from after the beginning of a read can confirm that read.
 * <p>
 * A follower is used only after a <em>trial</em>, in which it has responded faster than
 * the leader could complete an ordinary read. No read waits for a trial, so a distant,
 * frozen or unreachable follower delays nothing. This class is thread-safe.
 */
final class FollowerTerms {

	/**
	 * The number of ordinary reads before a trial. A client that rarely reads therefore
	 * rarely connects to a further server.
	 */
	static final int READS_PER_TRIAL = 16;

	static final long TRIAL_PAUSE_NANOS = Duration.ofMillis(10).toNanos();

	private static final int TIMEOUT_MILLIS = 500;

	private final ClientThread thread;

	private final Router router;

	private final ServerRoutes routes;

	private final AtomicInteger ordinaryReads = new AtomicInteger();

	private final AtomicBoolean trialPlanned = new AtomicBoolean();

	private final AtomicReference<@Nullable ServerRoute> candidate = new AtomicReference<>();

	/** Accessed only on the client thread. */
	private int trials;

	@GuardedBy("this")
	private @Nullable ServerRoute follower;

	@GuardedBy("this")
	private @Nullable Round inFlight;

	@GuardedBy("this")
	private @Nullable Round next;

	FollowerTerms(ClientThread thread, Router router, ServerRoutes routes) {
		this.thread = thread;
		this.router = router;
		this.routes = routes;
	}

	/**
	 * Requests the term that the follower has at some point after this call.
	 * @param read sends the query to the leader, which goes first because it needs longer
	 * to respond. Receives a future that completes with the term, or with {@code null} if
	 * the follower fails or is dropped
	 * @return {@code false} if no follower is in use, in which case nothing was sent
	 */
	boolean request(Consumer<CompletableFuture<@Nullable FollowerTerm>> read) {
		Round round;
		boolean starts;
		synchronized (this) {
			if (this.follower == null) {
				return false;
			}
			starts = this.inFlight == null;
			round = (this.next != null) ? this.next : new Round(this.follower);
			if (starts) {
				this.inFlight = round;
			}
			else {
				this.next = round;
			}
		}
		try {
			read.accept(round.term);
		}
		finally {
			if (starts) {
				send(round);
			}
		}
		return true;
	}

	private void send(Round round) {
		ask(round.follower, (stated) -> {
			Round following;
			synchronized (this) {
				if (this.inFlight != round) {
					return;
				}
				following = this.next;
				if (stated != null) {
					this.inFlight = following;
					this.next = null;
				}
			}
			if (stated == null) {
				drop();
			}
			else if (following != null) {
				send(following);
			}
			round.term.complete(stated);
		});
	}

	/** Stops using the follower until a trial succeeds, and releases all its reads. */
	void drop() {
		List<Round> rounds;
		synchronized (this) {
			rounds = Stream.of(this.inFlight, this.next).filter(Objects::nonNull).toList();
			this.follower = null;
			this.inFlight = null;
			this.next = null;
		}
		rounds.forEach((round) -> round.term.complete(null));
	}

	/** Called before a read that could have been short is sent without a follower. */
	void ordinaryRead(Future<?> result) {
		ServerRoute tried = this.candidate.getAndSet(null);
		if (tried != null) {
			ask(tried, (stated) -> {
				if (stated != null && stated.getTerm() == this.router.term() && !result.isDone()) {
					use(tried);
				}
			});
		}
		else if (this.ordinaryReads.incrementAndGet() % READS_PER_TRIAL == 0) {
			this.thread.loop.scheduleOnce(this.trialPlanned, this::selectCandidate, TRIAL_PAUSE_NANOS);
		}
	}

	private synchronized void use(ServerRoute route) {
		this.follower = route;
	}

	/**
	 * Starts with the read server, which already has a connection. Each follower gets two
	 * trials in a row, because the first one may include a handshake.
	 */
	private void selectCandidate() {
		ReportedStatus status = this.router.lastStatus();
		ServerRoute leader = this.router.leader();
		ServerRoute used = this.router.readServer();
		if (status == null || leader == null || used == null || status.reply().getPeersCount() != 3) {
			return;
		}
		List<ServerAddress> followers = status.reply()
			.getPeersList()
			.stream()
			.map(ServerAddress::parse)
			.filter((server) -> !leader.isTo(server))
			.sorted(Comparator.comparing((server) -> !used.isTo(server)))
			.toList();
		this.candidate.set(this.routes.to(followers.get(Math.floorMod(this.trials++ / 2, followers.size()))));
	}

	private static void ask(ServerRoute server, Consumer<@Nullable FollowerTerm> done) {
		server.call(
				CallRequest.newBuilder().setTimeoutMillis(TIMEOUT_MILLIS).setTermQuery(TermQuery.getDefaultInstance()),
				new ReplyReceiver() {

					@Override
					public void onReply(CallReply reply) {
						done.accept(reply.hasFollowerTerm() ? reply.getFollowerTerm() : null);
					}

					@Override
					public void onFailure(LinkException failure) {
						done.accept(null);
					}

				});
	}

	/** One request to the follower, and the response that its reads wait for. */
	private static final class Round {

		private final ServerRoute follower;

		private final CompletableFuture<@Nullable FollowerTerm> term = new CompletableFuture<>();

		Round(ServerRoute follower) {
			this.follower = follower;
		}

	}

}
