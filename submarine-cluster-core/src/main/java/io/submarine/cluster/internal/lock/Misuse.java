package io.submarine.cluster.internal.lock;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.submarine.cluster.lock.ClusterLocks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of calls that are most likely mistakes. Each kind is logged once, with the stack
 * of the caller, because the application may mean it. Thread-safe.
 */
final class Misuse {

	private static final Logger logger = LoggerFactory.getLogger(ClusterLocks.class);

	private final Set<Kind> logged = ConcurrentHashMap.newKeySet();

	void warn(Kind kind, String lock) {
		if (this.logged.add(kind)) {
			logger.warn("Lock '{}' {}. This is logged once", lock, kind.text, new Throwable("the call"));
		}
	}

	enum Kind {

		NESTED("is asked for by the thread that acquired it and has not closed it. Unless another thread closes it,"
				+ " this one waits for itself. Pass the lock on, or use @ClusterLocked, which is reentrant"),

		CLOSED_IN_TRANSACTION("is closed inside a transaction, so the next holder can read before the commit and"
				+ " overwrite it. Acquire it outside of the transaction, or use @ClusterLocked"),

		ELECTION("is also an election of this process, whose leader holds it. Use another name for the lock,"
				+ " or ClusterLocks.holder to ask who leads");

		private final String text;

		Kind(String text) {
			this.text = text;
		}

	}

}
