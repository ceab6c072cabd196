package io.submarine.cluster.internal.server;

import java.lang.invoke.MethodHandles;
import java.math.BigDecimal;
import java.util.concurrent.atomic.AtomicBoolean;

import io.submarine.cluster.internal.concurrent.DaemonThreads;
import io.submarine.cluster.internal.server.raft.RaftEnvironment;
import io.submarine.cluster.internal.transport.ClusterPort;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Initializes the libraries of a server on another thread, while the application creates
 * its beans. That is the slowest part of the first start in a process. Nothing depends on
 * it: a server initializes what is still missing.
 * <p>
 * Two classes whose initializers need each other can deadlock if two threads begin with
 * one each. Such classes must not be preloaded.
 */
public final class Preloader {

	private static final Logger logger = LoggerFactory.getLogger(Preloader.class);

	private static final AtomicBoolean STARTED = new AtomicBoolean();

	private Preloader() {
	}

	/** Returns at once. Only the first call in a process has an effect. */
	public static void start() {
		if (STARTED.compareAndSet(false, true)) {
			DaemonThreads.create("submarine-cluster-preloader", Preloader::load).start();
		}
	}

	private static void load() {
		try {
			RaftEnvironment.prepare();
			for (Class<?> type : ClusterPort.slowClasses()) {
				MethodHandles.publicLookup().ensureInitialized(type);
			}
			// Duration multiplies and divides with it.
			MethodHandles.publicLookup().ensureInitialized(BigDecimal.class);
		}
		catch (IllegalAccessException | RuntimeException | LinkageError ex) {
			// The start of the server fails, too, but may not learn the cause.
			logger.warn("A library of the cluster server could not be initialized", ex);
		}
	}

}
