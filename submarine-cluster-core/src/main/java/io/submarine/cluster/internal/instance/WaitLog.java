package io.submarine.cluster.internal.instance;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * Logs periodically what the startup of the application is waiting for. The health
 * endpoint cannot provide that information, because the web server has usually not
 * started yet. This class is thread-safe.
 */
final class WaitLog {

	private static final Logger logger = Loggers.get(WaitLog.class);

	/**
	 * How long a wait lasts before it is logged for the first time. A cluster whose
	 * servers are all running normally elects its leader within this time.
	 */
	private static final Duration QUIET = Duration.ofSeconds(2);

	private static final Duration INTERVAL = Duration.ofSeconds(30);

	private final String cluster;

	private final Supplier<ClusterView> view;

	private final Supplier<List<ServerAddress>> unreached;

	private final LogLimiter limiter = new LogLimiter();

	/**
	 * Creates the log for one wait.
	 * @param cluster the display name of the cluster
	 * @param view supplies the current view of the cluster
	 * @param unreached supplies the listed servers that are not responding
	 */
	WaitLog(String cluster, Supplier<ClusterView> view, Supplier<List<ServerAddress>> unreached) {
		this.cluster = cluster;
		this.view = view;
		this.unreached = unreached;
	}

	void waited(Duration waited) {
		if (waited.compareTo(QUIET) >= 0 && this.limiter.atMostEvery(INTERVAL, waited.toNanos())) {
			logger.info("Application startup is waiting for cluster '{}' ({} s elapsed). {}", this.cluster,
					waited.toSeconds(), state());
		}
	}

	/**
	 * Describes the status of the cluster and names the missing servers.
	 */
	String state() {
		ClusterView now = this.view.get();
		String missing = this.unreached.get()
			.stream()
			.map(ServerAddress::toString)
			.filter((server) -> !server.equals(now.self()))
			.collect(Collectors.joining(", "));
		return "Its status is %s.%s%s".formatted(now.status(),
				missing.isEmpty() ? "" : " The following servers are unreachable: %s.".formatted(missing),
				(now.detail() != null) ? " Details: " + now.detail() : "");
	}

}
