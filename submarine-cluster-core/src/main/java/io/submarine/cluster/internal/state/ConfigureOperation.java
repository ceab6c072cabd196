package io.submarine.cluster.internal.state;

import com.google.protobuf.UnknownFieldSet;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.Failure.Rule;
import io.submarine.cluster.internal.protocol.Limits;

/**
 * Sets the limits that all servers apply, and once the data set of a new cluster. A limit
 * of 0 stays as it is, so a leader keeps the limits that only newer releases know. Data
 * above a new limit stays, except for the feed, which is trimmed at once.
 */
final class ConfigureOperation {

	/** The highest limit for values that may be configured. */
	static final long MAX_VALUE_BYTES = 1L << 20;

	/**
	 * Whatever the clock says, lease ids stay below 2^53, the limit of exact numbers in
	 * JSON.
	 */
	private static final long MAX_MILLIS = (1L << 52) / 1000;

	private ConfigureOperation() {
	}

	static void apply(Draft draft, Configure configure) {
		Limits wanted = configure.getLimits();
		if (wanted.getMaxValueBytes() > MAX_VALUE_BYTES) {
			throw RefusedException.tooLarge(Rule.VALUE_SIZE_SETTING, "max_value_bytes", wanted.getMaxValueBytes(),
					MAX_VALUE_BYTES);
		}
		refuseNegative("format_level", configure.getFormatLevel());
		// Not by protobuf's reflection, whose first use delays the start of a server.
		refuseNegative("max_value_bytes", wanted.getMaxValueBytes());
		refuseNegative("max_store_bytes", wanted.getMaxStoreBytes());
		refuseNegative("max_transaction_operations", wanted.getMaxTransactionOperations());
		refuseNegative("feed_max_items", wanted.getFeedMaxItems());
		refuseNegative("feed_max_bytes", wanted.getFeedMaxBytes());
		refuseNegative("max_leases", wanted.getMaxLeases());
		refuseNegative("max_session_window", wanted.getMaxSessionWindow());
		refuseNegative("reserve_bytes", wanted.getReserveBytes());
		refuseNegative("reserve_leases", wanted.getReserveLeases());
		draft.limits = draft.limits.toBuilder()
			.mergeFrom(wanted)
			.setUnknownFields(UnknownFieldSet.getDefaultInstance())
			.build();
		// It never goes back: the state may already depend on the level.
		draft.formatLevel = Math.max(draft.formatLevel, configure.getFormatLevel());
		if (draft.dataSet == 0 && configure.getDataSet() != 0) {
			draft.dataSet = configure.getDataSet();
			// Processes may still hold leases and sessions of earlier data.
			draft.nextLeaseId = Math.max(draft.nextLeaseId, Math.min(draft.timeMillis, MAX_MILLIS) * 1000);
		}
	}

	private static void refuseNegative(String field, long limit) {
		if (limit < 0) {
			throw RefusedException.invalid(Rule.SETTING_RANGE, field, limit, 0);
		}
	}

}
