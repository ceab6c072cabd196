package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

import io.submarine.cluster.ClusterRole;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.concurrent.SerialExecutor;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.protocol.StatusReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * How this process sees its cluster, and who is notified of changes. A server in this
 * process knows it best, unless it has the role of a client. A client concludes it from
 * what other servers say.
 */
final class ClusterViews {

	private static final Logger logger = LoggerFactory.getLogger(ClusterViews.class);

	private final ClientSettings settings;

	private final @Nullable LocalServer local;

	private final List<BiConsumer<ClusterView, ClusterView>> listeners = new CopyOnWriteArrayList<>();

	private final Clock clock;

	private final Executor executor;

	private final AtomicLong revision = new AtomicLong();

	private ClusterView last;

	ClusterViews(ClientSettings settings, @Nullable LocalServer local, Clock clock, Executor callbacks) {
		this.clock = clock;
		this.settings = settings;
		this.local = local;
		this.executor = new SerialExecutor(callbacks);
		this.last = stopped();
	}

	/**
	 * Adds a listener for changes of status, role, leader or term. It gets the view
	 * before and the view after each of them, in order. What it throws is logged.
	 */
	void addListener(BiConsumer<ClusterView, ClusterView> listener) {
		this.listeners.add(listener);
	}

	/** Notifies the listeners if the view has changed, and returns it. */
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
			// A server in this process logs its status itself.
			if (before.status() != now.status() && now.role() == ClusterRole.CLIENT) {
				boolean impaired = now.status() == ClusterStatus.READ_ONLY || now.status() == ClusterStatus.UNAVAILABLE;
				logger.atLevel(impaired ? Level.WARN : Level.INFO)
					.log("Client of cluster {}: the cluster is {}{}", now.cluster(), now.status(),
							(now.detail() != null) ? ": " + now.detail() : "");
			}
			if (!this.listeners.isEmpty()) {
				this.executor.execute(() -> this.listeners.forEach((listener) -> notify(listener, before, now)));
			}
		}
	}

	private static void notify(BiConsumer<ClusterView, ClusterView> listener, ClusterView before, ClusterView now) {
		try {
			listener.accept(before, now);
		}
		catch (RuntimeException ex) {
			logger.error("A listener failed on the change from {} to {}", before.status(), now.status(), ex);
		}
	}

	/**
	 * Notes a revision of the cluster. Costs one volatile read unless it is the newest.
	 */
	void sawRevision(long seen) {
		if (seen > this.revision.get()) {
			this.revision.accumulateAndGet(seen, Math::max);
		}
	}

	void forgetRevision() {
		this.revision.set(0);
	}

	/** The present view; without a router, that of a client that does not run. */
	ClusterView now(@Nullable Router router) {
		ClusterView own = (this.local != null) ? this.local.view() : null;
		if (own != null && own.role() != ClusterRole.CLIENT) {
			return own;
		}
		if (own != null && router != null
				&& own.peers().stream().map(ServerAddress::toString).allMatch(own.self()::equals)) {
			// There is no other server that could still answer.
			return view(ClusterStatus.UNAVAILABLE, null, router, own.detail());
		}
		ClusterView view = asClient(router);
		if (own == null || own.detail() == null || view.detail() == null) {
			return view;
		}
		return new ClusterView(view.cluster(), view.self(), view.role(), view.status(), view.leader(), view.term(),
				view.revision(), 0, view.peers(), view.staleness(),
				"%s; the server of this process takes no part: %s".formatted(view.detail(), own.detail()));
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
			return view(ClusterStatus.STARTING, null, router, noServer(router, "no server has answered yet"));
		}
		if (router.used() == null && age(answer).compareTo(this.settings.statusInterval().multipliedBy(2)) > 0) {
			return view(ClusterStatus.UNAVAILABLE, answer, router, noServer(router, "no server answers"));
		}
		ServerAddress unreachable = router.unreachableLeader();
		if (unreachable != null) {
			return view(ClusterStatus.READ_ONLY, answer, router,
					("this process cannot reach the leader %s, although server %s does:"
							+ " check the name of the leader in the DNS, and the network and firewalls on the way there")
						.formatted(unreachable, answer.reply().getSelf()));
		}
		ServerRoute leader = router.leader();
		if (leader != null && leader != router.used()
				&& !(leader.isDisconnected() && answer.reply().getLeader().isEmpty())) {
			return view(ClusterStatus.AVAILABLE, answer, router, null);
		}
		return asReported(answer, router, leader != null && leader == router.used());
	}

	private static String noServer(Router router, String otherwise) {
		String passedOver = router.passedOver();
		return (passedOver != null) ? "no server can be used: " + passedOver : otherwise;
	}

	private ClusterView stopped() {
		return view(ClusterStatus.STOPPED, null, null, "this client is not running");
	}

	/** The view of the server in use, which leads or knows no leader. */
	private ClusterView asReported(ReportedStatus answer, Router router, boolean leads) {
		String server = answer.reply().getSelf();
		ClusterStatus status = ClusterStatus.valueOf(answer.reply().getStatus());
		return switch (status) {
			case AVAILABLE -> view(status, answer, router, null);
			case STARTING, STOPPED ->
				view(ClusterStatus.STARTING, answer, router, "server %s is starting or stopping".formatted(server));
			case UNAVAILABLE -> view(status, answer, router, "server %s is not available".formatted(server));
			case READ_ONLY ->
				view((leads || this.settings.readsWithoutQuorum()) ? status : ClusterStatus.UNAVAILABLE, answer, router,
						leads ? "the leader %s accepts no changes".formatted(server)
								: ("server %s has no leader: half or more of the servers are down, overloaded"
										+ " or unreachable; start them, or check the network")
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
		return new ClusterView(this.settings.cluster(), this.settings.memberName(), ClusterRole.CLIENT, status,
				(leader != null) ? leader.identity() : null, term, Math.max(this.revision.get(), reply.getRevision()),
				0, peers, staleness, detail);
	}

}
