package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.LinkException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that all servers reject this client, as for a wrong secret, and logs why none
 * has answered yet. Confined to the client's thread, but for {@link #reason}.
 */
final class Rejections {

	private static final Logger logger = LoggerFactory.getLogger(Rejections.class);

	/** Servers that all start at the same time may not know their clusters yet. */
	private static final long DELAY = Duration.ofSeconds(1).toNanos();

	private static final int MAX_LOGGED_FAILURES = 16;

	private final String cluster;

	private final ServerRoutes routes;

	private final Set<ServerAddress> rejecting = new HashSet<>();

	private final Set<String> loggedFailures = new HashSet<>();

	private long rejectedByAllSince;

	private volatile @Nullable String reason;

	Rejections(String cluster, ServerRoutes routes) {
		this.cluster = cluster;
		this.routes = routes;
	}

	/**
	 * Why no server can be used, and waiting does not help: all have rejected this client
	 * for a while. A server that cannot be reached may be starting with other settings.
	 */
	@Nullable String reason() {
		return this.reason;
	}

	void notRejectedBy(ServerRoute route) {
		this.rejecting.remove(route.identity());
		this.reason = null;
	}

	void rejectedBy(ServerRoute route, LinkException failure, long now) {
		if (!isRejectedByAll()) {
			this.rejectedByAllSince = now;
		}
		this.rejecting.add(route.identity());
		if (isRejectedByAll() && now - this.rejectedByAllSince > DELAY) {
			this.reason = ("all servers reject this process: %s. Compare submarine.cluster.security.*, the environment and the name"
					+ " of the cluster with the settings of the servers")
				.formatted(failure.getMessage());
		}
		// The next question connects anew.
		this.routes.drop(route);
	}

	private boolean isRejectedByAll() {
		return this.rejecting.containsAll(this.routes.servers());
	}

	/**
	 * A wrong name or port would otherwise look like a cluster that has not started yet.
	 */
	void logBeforeFirstAnswer(LinkException failure) {
		if (this.routes.local() == null && this.loggedFailures.size() < MAX_LOGGED_FAILURES
				&& this.loggedFailures.add(String.valueOf(failure.getMessage()))) {
			logger.info("Cluster {}: no server has answered yet: {}", this.cluster, failure.getMessage());
		}
	}

}
