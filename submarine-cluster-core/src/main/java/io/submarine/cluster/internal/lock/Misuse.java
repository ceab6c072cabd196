package io.submarine.cluster.internal.lock;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.lock.ClusterLocks;
import org.slf4j.Logger;

/**
 * Logs warnings about lock calls that are probably programming errors. Each kind of
 * warning includes the caller's stack trace and is logged only once, because the usage
 * may be intentional. Thread-safe.
 */
final class Misuse {

	private static final Logger logger = Loggers.get(ClusterLocks.class);

	private final Set<Kind> logged = ConcurrentHashMap.newKeySet();

	void warn(Kind kind, String lock) {
		if (this.logged.add(kind)) {
			logger.warn("Lock '{}' {}. This warning is logged only once.", lock, kind.text,
					new Throwable("Stack trace of the call"));
		}
	}

	enum Kind {

		NESTED("was requested by a thread that already holds it. The lock is not reentrant, so the "
				+ "thread waits for itself unless another thread closes the lock. Pass the acquired "
				+ "ClusterLock to the code that needs it, or use @ClusterLocked, which is reentrant"),

		CLOSED_IN_TRANSACTION("was closed inside a transaction. The next holder can therefore read data before the "
				+ "transaction commits, and then overwrite the transaction's changes. Acquire and close "
				+ "the lock outside the transaction, or use @ClusterLocked"),

		ELECTION("has the same name as an election in which this instance is a candidate, so the election "
				+ "leader holds that lock. Use a different name for the lock, or call ClusterLocks.holder "
				+ "to find the election leader");

		private final String text;

		Kind(String text) {
			this.text = text;
		}

	}

}
