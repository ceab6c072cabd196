package io.submarine.cluster.internal.transport;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolver.Listener2;
import io.grpc.NameResolver.ResolutionResult;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.StatusOr;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC name resolver that resolves a server's host name for every connection attempt,
 * so that the server is found after its IP address has changed. The JVM still caches
 * successful lookups for the duration of {@code networkaddress.cache.ttl}.
 * <p>
 * gRPC's default resolver is not used because it rejects host names that contain an
 * underscore, which are common for containers.
 */
final class ServerNameResolver extends NameResolverProvider {

	private static final DaemonThreads FACTORY = new DaemonThreads("submarine-cluster-names");

	/**
	 * Runs each DNS lookup on a new thread. In a fixed pool, lookups that hang would
	 * prevent connections to other hosts. At most one lookup per host is in progress.
	 */
	static final Executor THREADS = (lookUp) -> DaemonThreads.start("DNS lookups", FACTORY, lookUp);

	/**
	 * The key of a callback that runs if the host is unknown. The failure is not reported
	 * to gRPC, because gRPC would log a warning for every connection attempt.
	 */
	static final NameResolver.Args.Key<Runnable> ON_UNKNOWN_HOST = NameResolver.Args.Key.create("onUnknownHost");

	private static final LastKnownAddresses ADDRESSES = new LastKnownAddresses(HostNames::lookUp, THREADS,
			Scheduler.SYSTEM);

	private static final String SCHEME = "submarine";

	static {
		NameResolverRegistry.getDefaultRegistry().register(new ServerNameResolver());
	}

	private ServerNameResolver() {
	}

	/**
	 * Returns the gRPC target URI for a server. The URI's scheme selects this resolver.
	 */
	static String target(ServerAddress server) {
		try {
			return new URI(SCHEME, "", "/" + server, null).toString();
		}
		catch (URISyntaxException ex) {
			throw new IllegalArgumentException(ex);
		}
	}

	@Override
	public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
		if (!SCHEME.equals(target.getScheme())) {
			return null;
		}
		ServerAddress server = ServerAddress.parse(target.getPath().substring(1));
		return new NameResolver() {
			@Override
			public String getServiceAuthority() {
				return server.toString();
			}

			@Override
			public void start(Listener2 listener) {

				var _ = ADDRESSES.resolve(server.host()).thenAccept(Callbacks.logged((found) -> {
					if (found.isEmpty()) {
						Objects.requireNonNull(args.getArg(ON_UNKNOWN_HOST)).run();
					}
					else {
						deliver(withPort(found, server), listener);
					}
				}));
			}

			@Override
			public void shutdown() {
			}
		};
	}

	private static void deliver(List<EquivalentAddressGroup> found, Listener2 listener) {
		Deliveries.LOCK.readLock().lock();
		try {
			listener.onResult(ResolutionResult.newBuilder().setAddressesOrError(StatusOr.fromValue(found)).build());
		}
		finally {
			Deliveries.LOCK.readLock().unlock();
		}
	}

	private static List<EquivalentAddressGroup> withPort(List<InetAddress> addresses, ServerAddress server) {
		return addresses.stream()
			.map((address) -> new EquivalentAddressGroup(new InetSocketAddress(address, server.port())))
			.toList();
	}

	@Override
	public String getDefaultScheme() {
		return SCHEME;
	}

	@Override
	protected boolean isAvailable() {
		return true;
	}

	/**
	 * Returns the lowest priority, so that the application's own gRPC channels do not use
	 * this resolver by default.
	 */
	@Override
	protected int priority() {
		return 0;
	}

	/**
	 * Tracks the resolver threads that are passing addresses to gRPC, which then starts
	 * to connect. This is a separate class, so that closing a port that has never opened
	 * a connection does not initialize gRPC's resolvers.
	 */
	static final class Deliveries {

		/** Each thread that delivers addresses holds the read lock. */
		private static final ReadWriteLock LOCK = new ReentrantReadWriteLock();

		private Deliveries() {
		}

		/**
		 * Waits until gRPC has finished processing the resolved addresses that are
		 * currently being delivered. Call this method before shutting down the event
		 * loops. A channel that is shut down during a delivery still starts to connect,
		 * and logs errors if its event loop has already terminated. Later deliveries are
		 * harmless because a channel ignores them after shutdown.
		 */
		static void await(long seconds) throws InterruptedException {
			if (LOCK.writeLock().tryLock(seconds, TimeUnit.SECONDS)) {
				LOCK.writeLock().unlock();
			}
		}

	}

}
