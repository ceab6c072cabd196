package io.submarine.cluster.internal.server.replicated;

import java.lang.invoke.MethodHandles;
import java.math.BigDecimal;
import java.util.concurrent.atomic.AtomicBoolean;

import com.alipay.sofa.jraft.storage.FileService;
import org.slf4j.Logger;

import io.submarine.cluster.internal.server.raft.RaftEnvironment;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.transport.ClusterPort;

/**
 * Initializes the libraries that a server needs on a separate thread while the
 * application creates its beans. Class initialization is the slowest part of the first
 * server startup in a JVM. Preloading is only an optimization: the server initializes
 * anything that has not been preloaded.
 * <p>
 * Classes whose static initializers depend on each other must not be preloaded, because
 * two threads that each start with one of them can deadlock.
 */
public final class Preloader {

	private static final Logger logger = Loggers.get(Preloader.class);

	private static final AtomicBoolean STARTED = new AtomicBoolean();

	private Preloader() {
	}

	/**
	 * Starts preloading in the background and returns immediately. Only the first call in
	 * a JVM has an effect.
	 * @param network whether the server will have connections, unlike a single instance
	 */
	public static void start(boolean network) {
		if (STARTED.compareAndSet(false, true)) {
			DaemonThreads.create("submarine-cluster-preloader", () -> load(network)).start();
		}
	}

	private static void load(boolean network) {
		try {
			RaftEnvironment.prepare();
			if (network) {
				for (Class<?> type : ClusterPort.slowClasses()) {
					MethodHandles.publicLookup().ensureInitialized(type);
				}
			}
			// Duration uses BigDecimal for multiplication and division.
			MethodHandles.publicLookup().ensureInitialized(BigDecimal.class);
			if (network) {
				// This class resolves the machine's own name, which can take seconds.
				// That would otherwise delay the first snapshot transfer.
				MethodHandles.publicLookup().ensureInitialized(FileService.class);
			}
		}
		catch (IllegalAccessException | RuntimeException | LinkageError ex) {
			// Log the cause here. The server startup will fail as well, but its
			// exception may not include the original cause.
			logger.warn("Failed to initialize a library that the cluster server requires", ex);
		}
	}

}
