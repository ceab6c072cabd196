package io.submarine.cluster.workbench;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.discovery.ClusterDirectory;
import io.submarine.cluster.internal.registration.MemberRecord;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.PropertyNamingStrategies.UpperSnakeCaseStrategy;
import tools.jackson.databind.annotation.JsonNaming;
import tools.jackson.databind.json.JsonMapper;

/**
 * The data of a server. The JSON fields are in upper case, as in
 * {@code SUBMARINE_SERVER_HOST}. The server registers the first ones, which are stored
 * under {@code _cluster/servers/<host:port>}. {@link #find} adds those from
 * {@code cpuUsed} on.
 *
 * @param submarineServerHost the host of its address in the submarine cluster;
 * {@code null} if it is no server there
 * @param submarineServerPort the port of that address
 * @param workbenchServerHost the host of its address in the workbench cluster;
 * {@code null} if it is no server there
 * @param workbenchServerPort the port of that address
 * @param webServerPort the port of its web server; {@code null} without one
 * @param nodeName the name of the machine
 * @param serverStartTime when the process was started, by its own clock
 * @param cpuCapacity the number of processors that it may use
 * @param memoryCapacity the memory that it may use, in bytes
 * @param attributes further attributes
 * @param cpuUsed the average number of processors in use
 * @param memoryUsed the average memory in use, in bytes
 * @param heartbeat when the last heartbeat was received, by the clock of the leader;
 * until there is a report, when it registered, by its own clock
 * @param status whether its heartbeats arrive
 * @param intpProcessCount the number of interpreters that were started for it
 * @param intpProcessList the ids of these interpreters
 */
@JsonNaming(UpperSnakeCaseStrategy.class)
public record ServerMeta(@Nullable String submarineServerHost, @Nullable Integer submarineServerPort,
		@Nullable String workbenchServerHost, @Nullable Integer workbenchServerPort, @Nullable Integer webServerPort,
		@Nullable String nodeName, @Nullable Instant serverStartTime, @Nullable Double cpuCapacity,
		@Nullable Long memoryCapacity, Map<String, String> attributes, @Nullable Double cpuUsed,
		@Nullable Long memoryUsed, @Nullable Instant heartbeat, ClusterMember.@Nullable State status,
		@Nullable Integer intpProcessCount, List<String> intpProcessList) {

	@SuppressWarnings("ConstantValue") // records of other versions may not have them
	public ServerMeta {
		attributes = (attributes != null) ? Map.copyOf(attributes) : Map.of();
		intpProcessList = (intpProcessList != null) ? List.copyOf(intpProcessList) : List.of();
	}

	/**
	 * Finds a server. Does not wait for new reports: to get them, call
	 * {@link ClusterDirectory#reports()} first.
	 * @param directory the directory of its cluster
	 * @param id the address, {@code host:port}
	 * @return its data with the last report; empty if there is no such server
	 */
	public static Optional<ServerMeta> find(ClusterDirectory directory, String id) {
		return directory.details(ClusterMember.Kind.SERVER, id).map((details) -> {
			List<String> started = startedFor(directory, id);
			Map<String, Object> all = new HashMap<>(details);
			all.put("INTP_PROCESS_COUNT", started.size());
			all.put("INTP_PROCESS_LIST", started);
			return JsonMapper.shared().convertValue(all, ServerMeta.class);
		});
	}

	private static List<String> startedFor(ClusterDirectory directory, String server) {
		return directory.all()
			.stream()
			.filter((member) -> member.kind() == ClusterMember.Kind.CLIENT)
			.map(ClusterMember::id)
			.filter((id) -> directory.details(ClusterMember.Kind.CLIENT, id)
				.filter((details) -> server.equals(details.get(MemberRecord.STARTED_FOR)))
				.isPresent())
			.toList();
	}

}
