package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.protocol.StatusReply;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.SerialExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Computes this instance's view of the cluster and notifies listeners when the view
 * changes. If the instance has a local server, that server's view is used, unless the
 * server currently has the client role. Otherwise, the view is derived from the status
 * that remote servers report.
 */
final class ClusterViews {

	private static final Logger logger = Loggers.get(ClusterViews.class);

	private final ClientSettings settings;

	private final @Nullable LocalServer local;

	private final List<BiConsumer<ClusterView, ClusterView>> listeners = new CopyOnWriteArrayList<>();

	private final Clock clock;

	private final Executor executor;

	private final AtomicLong revision = new AtomicLong();

	@GuardedBy("this")
	private ClusterView last;

	ClusterViews(ClientSettings settings, @Nullable LocalServer local, Clock clock, Executor callbacks) {
		this.clock = clock;
		this.settings = settings;
		this.local = local;
		this.executor = new SerialExecutor(callbacks);
		this.last = stopped();
	}

	/**
	 * Adds a listener for changes to the status, role, leader or term. The listener
	 * receives the previous and the new view for each change, in the order of the
	 * changes. Exceptions thrown by the listener are logged.
	 */
	void addListener(BiConsumer<ClusterView, ClusterView> listener) {
		this.listeners.add(listener);
	}

	/**
	 * Computes the current view, notifies the listeners if it has changed, and returns
	 * it.
	 */
	ClusterView update(@Nullable Router router) {
		ClusterView now = now(router);
		update(now);
		return now;
	}

	private synchronized void update(ClusterView now) {
		ClusterView before = this.last;
		if (before.status() != now.status() || before.role() != now.role() || before.term() != now.term()
				|| !Objects.equals(before.leader(), now.leader())) {
			this.last = now;
			// Log only in the client role, because a local server logs its own status
			// changes.
			if (before.status() != now.status() && now.role() == RaftRole.CLIENT && !hasOnlyLocalServer()) {
				logger.atLevel(logLevel(before, now))
					.log("The status of cluster '{}', as seen by this instance, is now {}{}",
							this.settings.displayName(), now.status(),
							(now.detail() != null) ? ": " + now.detail() : "");
			}
			if (!this.listeners.isEmpty()) {
				this.executor.execute(() -> this.listeners.forEach((listener) -> notify(listener, before, now)));
			}
		}
	}

	/**
	 * Explains in database mode why a write timed out before its first attempt. Returns
	 * {@code null} with a server list, where the reason is a missing Raft leader.
	 */
	@Nullable Refusal reasonForUnsentWrite() {
		if (this.local == null || !this.local.handlesAllCalls()) {
			return null;
		}
		return RequestRefusals.unavailable(
				Objects.requireNonNullElse(this.local.view().detail(), "the database did not accept writes in time"));
	}

	private boolean hasOnlyLocalServer() {
		return this.local != null && this.local.handlesAllCalls();
	}

	private Level logLevel(ClusterView before, ClusterView now) {
		if (isImpaired(now)) {
			return Level.WARN;
		}
		// The local server already logs the startup and the shutdown of this instance.
		return (this.local == null || isImpaired(before)) ? Level.INFO : Level.DEBUG;
	}

	private static boolean isImpaired(ClusterView view) {
		return view.status() == ClusterStatus.READ_ONLY || view.status() == ClusterStatus.UNAVAILABLE;
	}

	private static void notify(BiConsumer<ClusterView, ClusterView> listener, ClusterView before, ClusterView now) {
		Callbacks.guard(() -> listener.accept(before, now),
				(ex) -> logger.error(
						"A cluster status listener threw an exception while handling the change from {} to {}",
						before.status(), now.status(), ex));
	}

	/**
	 * Records a revision seen in a reply, keeping the highest one. Unless the revision is
	 * a new maximum, this costs only one volatile read.
	 */
	void sawRevision(long seen) {
		if (seen > this.revision.get()) {
			this.revision.accumulateAndGet(seen, Math::max);
		}
	}

	void forgetRevision() {
		this.revision.set(0);
	}

	/**
	 * Returns the current view of the cluster. A {@code null} router means that the
	 * client is not running.
	 */
	ClusterView now(@Nullable Router router) {
		ClusterView own = (this.local != null) ? this.local.view() : null;
		if (own != null && (own.role() != RaftRole.CLIENT || hasOnlyLocalServer())) {
			return own;
		}
		if (own != null && router != null
				&& own.servers().stream().map(ServerAddress::toString).allMatch(own.self()::equals)) {
			// The local server is the only server, so there is no other server to fall
			// back to.
			return view(ClusterStatus.UNAVAILABLE, null, router, own.detail());
		}
		ClusterView view = asClient(router);
		if (own == null || own.detail() == null || view.detail() == null) {
			return view;
		}
		return new ClusterView(view.cluster(), view.self(), view.role(), view.status(), view.leader(), view.term(),
				view.revision(), 0, view.servers(), view.staleness(),
				"%s; in addition, this instance's own server is not participating in the cluster: %s"
					.formatted(view.detail(), own.detail()));
	}

	private ClusterView asClient(@Nullable Router router) {
		if (router == null) {
			return stopped();
		}
		ReportedStatus answer = router.lastStatus();
		String rejection = router.rejection();
		if (rejection != null) {
			return view(ClusterStatus.UNAVAILABLE, answer, router, rejection);
		}
		if (answer == null) {
			return view(ClusterStatus.STARTING, null, router, noServer(router, "no server has responded yet"));
		}
		if (router.readServer() == null && age(answer).compareTo(this.settings.statusInterval().multipliedBy(2)) > 0) {
			return view(ClusterStatus.UNAVAILABLE, answer, router, noServer(router, "no server is responding"));
		}
		ServerAddress unreachable = router.unreachableLeader();
		if (unreachable != null) {
			return view(ClusterStatus.READ_ONLY, answer, router,
					("this instance cannot reach the Raft leader %s, although server %s can; check that the "
							+ "leader's host name resolves correctly and that the network and firewalls allow "
							+ "connections to the leader")
						.formatted(unreachable, answer.reply().getSelf()));
		}
		ServerRoute leader = router.leader();
		if (leader != null && leader != router.readServer()
				&& !(leader.isDisconnected() && answer.reply().getLeader().isEmpty())) {
			return view(ClusterStatus.AVAILABLE, answer, router, null);
		}
		return asReported(answer, router, leader != null && leader == router.readServer());
	}

	private static String noServer(Router router, String otherwise) {
		String skipReason = router.skipReason();
		return (skipReason != null) ? "no usable server was found: " + skipReason : otherwise;
	}

	private ClusterView stopped() {
		return view(ClusterStatus.STOPPED, null, null, "the cluster client is not running");
	}

	/**
	 * Builds the view from the status that the current read server reported. Used when
	 * that server is the leader or when no usable leader is known.
	 */
	private ClusterView asReported(ReportedStatus answer, Router router, boolean isLeader) {
		String server = answer.reply().getSelf();
		ClusterStatus status = ClusterStatus.valueOf(answer.reply().getStatus());
		return switch (status) {
			case AVAILABLE -> view(status, answer, router, null);
			case STARTING, STOPPED -> view(ClusterStatus.STARTING, answer, router,
					"server %s is starting or shutting down".formatted(server));
			case UNAVAILABLE -> view(status, answer, router, "server %s is not available".formatted(server));
			case READ_ONLY -> view((isLeader || this.settings
				.readsWithoutQuorum()) ? status : ClusterStatus.UNAVAILABLE, answer, router, isLeader
						? "the Raft leader %s is not accepting writes".formatted(server)
						: ("server %s has no Raft leader, possibly because at least half of the servers are down, overloaded "
								+ "or unreachable; start the missing servers or check the network")
							.formatted(server));
		};
	}

	private Duration age(ReportedStatus answer) {
		return Duration.ofNanos(Math.max(0, this.clock.nanoTime() - answer.receivedAt()));
	}

	private ClusterView view(ClusterStatus status, @Nullable ReportedStatus answer, @Nullable Router router,
			@Nullable String detail) {
		StatusReply reply = (answer != null) ? answer.reply() : StatusReply.getDefaultInstance();
		List<ServerAddress> peers = (reply.getPeersCount() > 0)
				? reply.getPeersList().stream().map(ServerAddress::parse).toList() : this.settings.servers();
		ServerRoute leader = (router != null) ? router.leader() : null;
		long term = (router != null) ? Math.max(router.term(), reply.getTerm()) : 0;
		Duration staleness = (answer != null) ? age(answer).plusMillis(reply.getStalenessMillis()) : Duration.ZERO;
		return new ClusterView(this.settings.cluster(), this.settings.memberName(), RaftRole.CLIENT, status,
				(leader != null) ? leader.identity : null, term, Math.max(this.revision.get(), reply.getRevision()), 0,
				peers, staleness, detail);
	}

}
