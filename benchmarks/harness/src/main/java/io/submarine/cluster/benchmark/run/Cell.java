package io.submarine.cluster.benchmark.run;

import java.util.Locale;

/**
 * One kind of load.
 *
 * @param operation PUT, READ, LOCAL_READ, TRANSACTION, INCREMENT or UPDATE
 * @param bytes the size of a value, or 0 for a counter that all callers share
 * @param callers the number of operations in flight
 */
record Cell(String operation, int bytes, int callers) {

	/** Plain JRaft runs only puts and reads, and ZooKeeper runs only puts. */
	boolean isFor(String system) {
		return this.operation.equals("PUT") || (!system.equals("zookeeper") && (isRead() || !system.equals("plain")));
	}

	boolean isRead() {
		return this.operation.endsWith("READ");
	}

	@Override
	public String toString() {
		return "%s %s x%s".formatted(this.operation.toLowerCase(Locale.ROOT).replace('_', ' '),
				(this.bytes > 0) ? this.bytes + " B" : "hot key", this.callers);
	}

}
