package io.submarine.sample.events;

import java.time.Instant;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.sample.web.RawJson;
import org.jspecify.annotations.Nullable;

/**
 * The JSON representation of a cluster event.
 *
 * @param target the ID of the member that the event was sent to, or {@code null} for a
 * broadcast
 * @param payload the payload exactly as it was published, or {@code null} if it is not
 * valid JSON
 */
record EventJson(String id, String type, String origin, @JsonInclude @Nullable String target, long revision,
		Instant time, @JsonInclude @Nullable RawJson payload) {

	static EventJson of(ClusterEvent<byte[]> event) {
		return new EventJson(event.id(), event.type(), event.origin(), event.target(), event.revision(), event.time(),
				RawJson.ofStored(event.payload()));
	}

}
