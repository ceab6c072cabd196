package io.submarine.cluster.internal.protocol;

import java.util.List;

import com.google.protobuf.ByteString;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a server needs to know about the value of an entry under {@link Keys#JOBS}.
 *
 * @param instructions the part of the value that an ordinary run does not change, which
 * includes the schedule and what operators have told the job to do
 * @param coveredUntilMillis the time up to which the job has run
 */
public record JobSummary(String instructions, long coveredUntilMillis) {

	private static final List<String> PROGRESS = List.of("election", "coveredUntil", "runs", "next", "missed",
			"history");

	/**
	 * Summarizes a job record. Every change of an invalid value counts as an instruction.
	 */
	public static JobSummary of(ByteString json) {
		try {
			ObjectNode record = (ObjectNode) JsonMapper.shared().readTree(json.toByteArray());
			long coveredUntilMillis = record.path("coveredUntil").asLong(0);
			return new JobSummary(record.remove(PROGRESS).toString(), coveredUntilMillis);
		}
		catch (RuntimeException ex) {
			return new JobSummary(json.toStringUtf8(), 0);
		}
	}

}
