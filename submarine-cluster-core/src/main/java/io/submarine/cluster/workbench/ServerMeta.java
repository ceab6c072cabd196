package io.submarine.cluster.workbench;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.internal.member.MemberRecord;
import io.submarine.cluster.member.ClusterMembers;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.PropertyNamingStrategies.UpperSnakeCaseStrategy;
import tools.jackson.databind.annotation.JsonNaming;
import tools.jackson.databind.json.JsonMapper;

/**
 * The member record of a server, combined with its latest resource usage and its
 * interpreters. In JSON, the property names are in upper snake case, for example
 * {@code SUBMARINE_SERVER_HOST}.
 * <p>
 * The server registers the components up to and including {@code attributes}, which are
 * stored under the key {@code _cluster/servers/<host:port>}. The remaining components,
 * starting with {@code cpuUsed}, are added by {@link #find}.
 *
 * @param submarineServerHost the host of the server's address in the submarine cluster,
 * or {@code null} if the instance is not a server in that cluster
 * @param submarineServerPort the port of the server's address in the submarine cluster
 * @param workbenchServerHost the host of the server's address in the workbench cluster,
 * or {@code null} if the instance is not a server in that cluster
 * @param workbenchServerPort the port of the server's address in the workbench cluster
 * @param webServerPort the port of the instance's web server, or {@code null} if it has
 * no web server
 * @param nodeName the name of the machine that the server runs on
 * @param serverStartTime the time at which the server's process was started, according to
 * the server's clock
 * @param cpuCapacity the number of CPU cores available to the server
 * @param memoryCapacity the amount of memory available to the server, in bytes
 * @param attributes additional custom attributes
 * @param cpuUsed the average number of CPU cores in use
 * @param memoryUsed the average amount of memory in use, in bytes
 * @param heartbeat the time at which the last heartbeat was received, according to the
 * Raft leader's clock. Until the first report is available, this is the time of
 * registration, according to the server's clock
 * @param status whether the server is responsive and accepts new work
 * @param intpProcessCount the number of registered interpreters that were started on this
 * server
 * @param intpProcessList the member IDs of those interpreters
 */
@JsonNaming(UpperSnakeCaseStrategy.class)
public record ServerMeta(@Nullable String submarineServerHost, @Nullable Integer submarineServerPort,
		@Nullable String workbenchServerHost, @Nullable Integer workbenchServerPort, @Nullable Integer webServerPort,
		@Nullable String nodeName, @Nullable Instant serverStartTime, @Nullable Double cpuCapacity,
		@Nullable Long memoryCapacity, Map<String, String> attributes, @Nullable Double cpuUsed,
		@Nullable Long memoryUsed, @Nullable Instant heartbeat, ClusterMember.@Nullable State status,
		@Nullable Integer intpProcessCount, List<String> intpProcessList) {

	@SuppressWarnings("ConstantValue") // Other versions may omit the collections.
	public ServerMeta {
		attributes = (attributes != null) ? Map.copyOf(attributes) : Map.of();
		intpProcessList = (intpProcessList != null) ? List.copyOf(intpProcessList) : List.of();
	}

	/**
	 * Finds a server by its ID. This method does not wait for new usage reports. If you
	 * need current values, call {@link ClusterMembers#reports()} first.
	 * @param directory the directory of the cluster that the server belongs to
	 * @param id the member ID of the server, which is its address in the form
	 * {@code host:port}
	 * @return the server's record combined with its most recent report, or an empty
	 * {@code Optional} if no such server is registered
	 */
	public static Optional<ServerMeta> find(ClusterMembers directory, String id) {
		return directory.details(ClusterMember.Kind.SERVER, id).map((details) -> {
			List<String> started = startedFor(directory, id);
			Map<String, Object> all = new HashMap<>(details);
			all.put("INTP_PROCESS_COUNT", started.size());
			all.put("INTP_PROCESS_LIST", started);
			return JsonMapper.shared().convertValue(all, ServerMeta.class);
		});
	}

	private static List<String> startedFor(ClusterMembers directory, String server) {
		return directory.list()
			.stream()
			.filter((member) -> member.kind() == ClusterMember.Kind.CLIENT)
			.map(ClusterMember::id)
			.filter((id) -> directory.details(ClusterMember.Kind.CLIENT, id)
				.filter((details) -> server.equals(details.get(MemberRecord.STARTED_FOR)))
				.isPresent())
			.toList();
	}

}
