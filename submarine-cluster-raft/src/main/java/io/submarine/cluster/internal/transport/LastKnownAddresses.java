package io.submarine.cluster.internal.transport;

import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

import io.netty.util.NetUtil;
import io.submarine.cluster.internal.support.HostNames;
import io.submarine.cluster.internal.support.RateLimitedLog;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Resolves the host names of servers, and falls back to the last successful result if a
 * lookup fails or is slow. Otherwise, no lost connection could be reopened during a DNS
 * outage. If an outdated address now belongs to another server, that server rejects the
 * connection. This class is thread-safe.
 */
final class LastKnownAddresses {

	private static final DaemonThreads FACTORY = new DaemonThreads("submarine-cluster-names");

	/**
	 * Runs each DNS lookup on a new thread. In a fixed pool, lookups that hang would
	 * prevent connections to other hosts. At most one lookup per host is in progress.
	 */
	static final Executor THREADS = (lookUp) -> DaemonThreads.start("DNS lookups", FACTORY, lookUp);

	static final LastKnownAddresses SYSTEM = new LastKnownAddresses(HostNames::lookUp, THREADS, Scheduler.SYSTEM);

	private static final Duration SLOW_LOOK_UP = Duration.ofMillis(500);

	private final RateLimitedLog warnings = new RateLimitedLog(Loggers.get(LastKnownAddresses.class));

	private final Function<String, List<InetAddress>> dns;

	private final Executor blocking;

	private final Scheduler scheduler;

	@GuardedBy("this")
	private final Map<String, List<InetAddress>> known = new HashMap<>();

	/**
	 * The lookups in progress. Connection attempts share them, because they would
	 * otherwise queue up faster than an unresponsive name server times out.
	 */
	@GuardedBy("this")
	private final Map<String, CompletableFuture<List<InetAddress>>> pending = new HashMap<>();

	LastKnownAddresses(Function<String, List<InetAddress>> dns, Executor blocking, Scheduler scheduler) {
		this.dns = dns;
		this.blocking = blocking;
		this.scheduler = scheduler;
	}

	/**
	 * Resolves a host without blocking. The future always completes normally, with an
	 * empty list if the host is unknown and has never been resolved.
	 */
	synchronized CompletableFuture<List<InetAddress>> resolve(String host) {
		CompletableFuture<List<InetAddress>> lookUp = this.pending.computeIfAbsent(host, this::startLookUp);
		List<InetAddress> last = this.known.get(host);
		if (last == null) {
			return lookUp;
		}
		CompletableFuture<List<InetAddress>> result = new CompletableFuture<>();
		Loop.Task timeout = this.scheduler.schedule(() -> result.complete(last), SLOW_LOOK_UP, Runnable::run);
		var _ = lookUp.thenAccept((found) -> {
			timeout.cancel();
			result.complete(found.isEmpty() ? last : found);
			if (found.isEmpty()) {
				this.warnings
					.warn(("DNS did not resolve the host name '%s' of a server, so this instance uses the last "
							+ "known address. Check the name server unless that server is being restarted or removed.")
						.formatted(host));
			}
		});
		return result;
	}

	private CompletableFuture<List<InetAddress>> startLookUp(String host) {
		CompletableFuture<List<InetAddress>> lookUp = new CompletableFuture<>();
		this.blocking.execute(() -> {
			// Report a result in any case, because a connection attempt that waits for
			// its addresses is never retried.
			List<InetAddress> found = List.of();
			try {
				found = this.dns.apply(host);
			}
			finally {
				finished(host, found);
				lookUp.complete(found);
			}
		});
		return lookUp;
	}

	private synchronized void finished(String host, List<InetAddress> found) {
		this.pending.remove(host);
		// An IP address needs no fallback.
		if (!found.isEmpty() && !NetUtil.isValidIpV4Address(host) && !NetUtil.isValidIpV6Address(host)) {
			this.known.put(host, found);
		}
	}

}
