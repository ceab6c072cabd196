package io.submarine.cluster.workbench;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.discovery.ClusterDirectory;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.PropertyNamingStrategies.UpperSnakeCaseStrategy;
import tools.jackson.databind.annotation.JsonNaming;
import tools.jackson.databind.json.JsonMapper;

/**
 * The data of an interpreter or another client. The JSON fields are in upper case, as in
 * {@code INTP_TSERVER_HOST}. The process registers the first ones, which are stored under
 * {@code _cluster/interpreters/<group id>}. {@link #find} adds those from {@code cpuUsed}
 * on.
 *
 * @param intpTserverHost the host of the process
 * @param intpTserverPort the port of the process; {@code null} if it has none
 * @param intpStartTime when the process was started, by its own clock
 * @param intpProcessName the name of the process
 * @param intpServer the server of its {@link InterpreterStart}; {@code null} if it was
 * started by hand
 * @param intpStartId the id of that start; {@code null} if it was started by hand
 * @param intpFencing the token of that start; {@code null} if it was started by hand
 * @param nodeName the name of the machine
 * @param cpuCapacity the number of processors that it may use
 * @param memoryCapacity the memory that it may use, in bytes
 * @param attributes further attributes
 * @param cpuUsed the average number of processors in use
 * @param memoryUsed the average memory in use, in bytes
 * @param heartbeat when the last heartbeat was received, by the clock of the leader;
 * until there is a report, when it registered, by its own clock
 * @param status whether its heartbeats arrive
 */
@JsonNaming(UpperSnakeCaseStrategy.class)
public record InterpreterMeta(@Nullable String intpTserverHost, @Nullable Integer intpTserverPort,
		@Nullable Instant intpStartTime, @Nullable String intpProcessName, @Nullable String intpServer,
		@Nullable String intpStartId, @Nullable Long intpFencing, @Nullable String nodeName,
		@Nullable Double cpuCapacity, @Nullable Long memoryCapacity, Map<String, String> attributes,
		@Nullable Double cpuUsed, @Nullable Long memoryUsed, @Nullable Instant heartbeat,
		ClusterMember.@Nullable State status) {

	@SuppressWarnings("ConstantValue") // records of other versions may not have them
	public InterpreterMeta {
		attributes = (attributes != null) ? Map.copyOf(attributes) : Map.of();
	}

	/**
	 * Finds an interpreter or another client. Does not wait for new reports: to get them,
	 * call {@link ClusterDirectory#reports()} first.
	 * @param directory the directory of its cluster
	 * @param id the group id
	 * @return its data with the last report; empty if there is no such client
	 */
	public static Optional<InterpreterMeta> find(ClusterDirectory directory, String id) {
		return directory.details(ClusterMember.Kind.CLIENT, id)
			.map((all) -> JsonMapper.shared().convertValue(all, InterpreterMeta.class));
	}

}
