package io.submarine.cluster.workbench;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.member.ClusterMembers;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.PropertyNamingStrategies.UpperSnakeCaseStrategy;
import tools.jackson.databind.annotation.JsonNaming;
import tools.jackson.databind.json.JsonMapper;

/**
 * The member record of an interpreter or any other client, combined with its latest
 * resource usage. In JSON, the property names are in upper snake case, for example
 * {@code INTP_TSERVER_HOST}.
 * <p>
 * The client registers the components up to and including {@code attributes}, which are
 * stored under the key {@code _cluster/interpreters/<group id>}. The remaining
 * components, starting with {@code cpuUsed}, are added by {@link #find}.
 *
 * @param intpTserverHost the host at which the client can be reached
 * @param intpTserverPort the port at which the client can be reached, or {@code null} if
 * it has none
 * @param intpStartTime the time at which the client's process was started, according to
 * the client's clock
 * @param intpProcessName the name of the client's process
 * @param intpServer the server that the process was launched on by an
 * {@link InterpreterStart}, or {@code null} if the process was started manually
 * @param intpStartId the ID of that start attempt, or {@code null} if the process was
 * started manually
 * @param intpFencing the fencing token of that start attempt, or {@code null} if the
 * process was started manually
 * @param nodeName the name of the machine that the client runs on
 * @param cpuCapacity the number of CPU cores available to the client
 * @param memoryCapacity the amount of memory available to the client, in bytes
 * @param attributes additional custom attributes
 * @param cpuUsed the average number of CPU cores in use
 * @param memoryUsed the average amount of memory in use, in bytes
 * @param heartbeat the time at which the last heartbeat was received, according to the
 * Raft leader's clock. Until the first report is available, this is the time of
 * registration, according to the client's clock
 * @param status whether the client is responsive and accepts new work
 */
@JsonNaming(UpperSnakeCaseStrategy.class)
public record InterpreterMeta(@Nullable String intpTserverHost, @Nullable Integer intpTserverPort,
		@Nullable Instant intpStartTime, @Nullable String intpProcessName, @Nullable String intpServer,
		@Nullable String intpStartId, @Nullable Long intpFencing, @Nullable String nodeName,
		@Nullable Double cpuCapacity, @Nullable Long memoryCapacity, Map<String, String> attributes,
		@Nullable Double cpuUsed, @Nullable Long memoryUsed, @Nullable Instant heartbeat,
		ClusterMember.@Nullable State status) {

	@SuppressWarnings("ConstantValue") // Other versions may omit the attributes.
	public InterpreterMeta {
		attributes = (attributes != null) ? Map.copyOf(attributes) : Map.of();
	}

	/**
	 * Finds an interpreter or another client by its ID. This method does not wait for new
	 * usage reports. If you need current values, call {@link ClusterMembers#reports()}
	 * first.
	 * @param directory the directory of the cluster that the client belongs to
	 * @param id the member ID of the client, which is the group ID for an interpreter
	 * @return the client's record combined with its most recent report, or an empty
	 * {@code Optional} if no such client is registered
	 */
	public static Optional<InterpreterMeta> find(ClusterMembers directory, String id) {
		return directory.details(ClusterMember.Kind.CLIENT, id)
			.map((all) -> JsonMapper.shared().convertValue(all, InterpreterMeta.class));
	}

}
