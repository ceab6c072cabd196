package io.submarine.sample.members;

import java.time.Instant;
import java.util.Map;

import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.member.ClusterMembers;
import io.submarine.cluster.member.MemberReport;
import io.submarine.cluster.workbench.InterpreterMeta;
import io.submarine.cluster.workbench.ServerMeta;
import org.jspecify.annotations.Nullable;

/**
 * The JSON representation of a cluster member.
 *
 * @param kind {@code SERVER} or {@code INTERPRETER}. In this application, every cluster
 * client is an interpreter
 * @param usage the member's resource usage, which is empty until the Raft leader has
 * published a usage report
 * @param meta the member's {@link ServerMeta} or {@link InterpreterMeta}, depending on
 * its kind
 */
public record MemberJson(String id, String kind, String cluster, String host, int port, ClusterMember.State state,
		long incarnation, Instant startedAt, @Nullable Instant heartbeat, Map<String, Object> usage,
		Map<String, String> attributes, @Nullable Object meta) {

	static MemberJson of(ClusterMember member, ClusterMembers directory, Map<String, MemberReport> reports) {
		MemberReport report = reports.get(member.id());
		Object meta = null;
		Instant heartbeat = null;
		if (member.kind() == ClusterMember.Kind.SERVER) {
			ServerMeta server = ServerMeta.find(directory, member.id()).orElse(null);
			meta = server;
			heartbeat = (server != null) ? server.heartbeat() : null;
		}
		else {
			InterpreterMeta interpreter = InterpreterMeta.find(directory, member.id()).orElse(null);
			meta = interpreter;
			heartbeat = (interpreter != null) ? interpreter.heartbeat() : null;
		}
		return new MemberJson(member.id(), (member.kind() == ClusterMember.Kind.SERVER) ? "SERVER" : "INTERPRETER",
				member.cluster(), member.host(), member.port(), member.state(), member.incarnation(),
				member.startedAt(), heartbeat, (report != null) ? report.usage() : Map.of(), member.attributes(), meta);
	}

}
