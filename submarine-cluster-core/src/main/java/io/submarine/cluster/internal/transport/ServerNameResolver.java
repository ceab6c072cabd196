package io.submarine.cluster.internal.transport;

import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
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
import io.submarine.cluster.internal.concurrent.BoundedPool;
import org.jspecify.annotations.Nullable;

/**
 * Looks up a server's host name for each attempt to connect, so that a server is found
 * after it has moved to another IP address. gRPC's own resolver rejects host names with
 * an underscore, which containers often have. The JVM caches known names for as long as
 * {@code networkaddress.cache.ttl} says.
 */
final class ServerNameResolver extends NameResolverProvider {

	/** For look-ups, which block. Idle threads end. */
	static final Executor THREADS = new BoundedPool("submarine-cluster-names", 2, Duration.ofSeconds(1));

	/**
	 * Runs instead of an error for gRPC, which would log it as a warning for each attempt
	 * to connect.
	 */
	static final NameResolver.Args.Key<Runnable> ON_UNKNOWN_HOST = NameResolver.Args.Key.create("onUnknownHost");

	/** Held for reading while gRPC begins to connect on one of the threads. */
	private static final ReadWriteLock DELIVERIES = new ReentrantReadWriteLock();

	private static final String SCHEME = "submarine";

	static {
		NameResolverRegistry.getDefaultRegistry().register(new ServerNameResolver());
	}

	private ServerNameResolver() {
	}

	/** The name of a server for gRPC. */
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
				THREADS.execute(() -> {
					List<EquivalentAddressGroup> found = lookUp(server);
					if (found.isEmpty()) {
						Objects.requireNonNull(args.getArg(ON_UNKNOWN_HOST)).run();
					}
					else {
						deliver(found, listener);
					}
				});
			}

			@Override
			public void shutdown() {
			}
		};
	}

	private static void deliver(List<EquivalentAddressGroup> found, Listener2 listener) {
		DELIVERIES.readLock().lock();
		try {
			listener.onResult(ResolutionResult.newBuilder().setAddressesOrError(StatusOr.fromValue(found)).build());
		}
		finally {
			DELIVERIES.readLock().unlock();
		}
	}

	/**
	 * Waits until gRPC has handled the addresses that it is handling now. A channel that
	 * is shut down meanwhile still begins to connect, and logs errors if its event loop
	 * has ended. It ignores addresses that come later.
	 */
	static void awaitDeliveries(long seconds) throws InterruptedException {
		if (DELIVERIES.writeLock().tryLock(seconds, TimeUnit.SECONDS)) {
			DELIVERIES.writeLock().unlock();
		}
	}

	private static List<EquivalentAddressGroup> lookUp(ServerAddress server) {
		return HostNames.lookUp(server.host())
			.stream()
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

	/** The lowest, so that channels of the application do not use this resolver. */
	@Override
	protected int priority() {
		return 0;
	}

}
