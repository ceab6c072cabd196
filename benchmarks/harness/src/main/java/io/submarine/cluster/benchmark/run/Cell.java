package io.submarine.cluster.benchmark.run;

import java.util.Locale;

/**
 * One kind of load.
 *
 * @param operation PUT, READ, LOCAL_READ or TRANSACTION
 * @param bytes the size of a value
 * @param callers the number of operations in flight
 */
record Cell(String operation, int bytes, int callers) {

	/** Plain JRaft has no transactions. */
	boolean isFor(String system) {
		return !this.operation.equals("TRANSACTION") || !system.equals("plain");
	}

	boolean isRead() {
		return this.operation.endsWith("READ");
	}

	@Override
	public String toString() {
		return "%s %s B x%s".formatted(this.operation.toLowerCase(Locale.ROOT).replace('_', ' '), this.bytes,
				this.callers);
	}

}
