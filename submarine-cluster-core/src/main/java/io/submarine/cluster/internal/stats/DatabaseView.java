package io.submarine.cluster.internal.stats;

import java.time.Duration;
import java.time.Instant;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The state of database mode, as seen by one instance.
 *
 * @param problem why the last poll of the database failed, or {@code null} if it
 * succeeded
 * @param idle how long instances have been waiting without any server renewing its lease
 * @param dataLoss the last takeover that may have lost writes, or {@code null} if there
 * was none or this instance stores no data
 */
public record DatabaseView(@Nullable String problem, Duration idle, @Nullable DataLoss dataLoss) {

	/**
	 * A takeover that may have lost writes.
	 *
	 * @param takeover the time of the takeover
	 * @param restoredState the time of the restored state, or {@code null} if no data was
	 * left
	 * @param activeUntil the latest time at which the previous cluster may have started a
	 * job, by the clocks of that cluster
	 */
	public record DataLoss(Instant takeover, @Nullable Instant restoredState, Instant activeUntil) {

		/**
		 * Parses the entry that records the takeover. Returns {@code null} if the value
		 * is missing or invalid.
		 */
		public static @Nullable DataLoss parse(@Nullable String json) {
			if (json == null || json.isEmpty()) {
				return null;
			}
			try {
				JsonNode node = JsonMapper.shared().readTree(json);
				long state = node.path("stateMillis").asLong(0);
				long takeover = node.required("takeoverMillis").longValue();
				return new DataLoss(Instant.ofEpochMilli(takeover), (state != 0) ? Instant.ofEpochMilli(state) : null,
						Instant.ofEpochMilli(node.path("activeUntilMillis").asLong(takeover)));
			}
			catch (RuntimeException ex) {
				return null;
			}
		}

	}

}
