package io.submarine.cluster.internal.server.sql;

import java.util.List;
import java.util.function.BooleanSupplier;

import io.submarine.cluster.internal.protocol.InstanceReport;
import io.submarine.cluster.internal.protocol.StateChecksum;
import io.submarine.cluster.internal.server.StateChecksums;

/**
 * Compares the checksums in the reports of other instances with this instance's own.
 * Every instance computes the responses to its own commands, so two instances with
 * different states could both acquire a lock.
 * <p>
 * Two instances cannot tell which of them is wrong, so both load their state again. If
 * they still differ, the younger one stops.
 */
final class StateComparison {

	private final LogContext context;

	private final StateChecksums own;

	private final Instances instances;

	private final BooleanSupplier reloaded;

	private final Ending.Holder end;

	private long matchedIndex;

	/**
	 * Creates a comparison.
	 * @param reloaded returns whether this instance has recently reloaded its state
	 * because the state was in doubt
	 */
	StateComparison(LogContext context, StateChecksums own, Instances instances, BooleanSupplier reloaded,
			Ending.Holder end) {
		this.context = context;
		this.own = own;
		this.instances = instances;
		this.reloaded = reloaded;
		this.end = end;
	}

	void addTo(InstanceReport.Builder report) {
		List<StateChecksum> checksums = this.own.recent();
		if (!checksums.isEmpty()) {
			report.setChecksum(checksums.getLast());
		}
		report.setReloaded(this.reloaded.getAsBoolean());
	}

	/** Handles the report of another instance. Called by the thread that applies rows. */
	void compare(long writer, InstanceReport report) {
		// Another release may serialize the same state differently.
		if (report.getFormatLevel() != this.context.settings().formatLevel()) {
			return;
		}
		long index = report.getChecksum().getIndex();
		for (StateChecksum checksum : this.own.recent()) {
			if (checksum.getIndex() == index && checksum.getChecksum() != report.getChecksum().getChecksum()) {
				differs(writer, report, index);
			}
			else if (checksum.getIndex() == index && index > this.matchedIndex) {
				this.matchedIndex = index;
				this.context.instrumentation().stateCompared(true);
			}
		}
	}

	private void differs(long writer, InstanceReport report, long index) {
		this.context.instrumentation().stateCompared(false);
		String reason = "its state differs from the state of %s at log row %s"
			.formatted(report.getAddress().isEmpty() ? "a client" : report.getAddress(), index);
		if (!this.reloaded.getAsBoolean()) {
			this.end.report(Ending.Kind.STATE_IN_DOUBT, reason);
		}
		else if (report.getReloaded() && this.instances.isOlder(writer)) {
			this.end.report(Ending.Kind.PERMANENT, reason + ", although both have loaded their state again");
		}
	}

}
