package io.submarine.cluster.internal.actuator.endpoint;

import java.util.Map;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.internal.stats.ReplicaView;

/**
 * Validates the parameters of an endpoint request, and finds the part of a cluster that
 * it needs. Each method throws an {@link EndpointProblemException} to reject the request.
 */
final class Requests {

	private static final int DEFAULT_LIMIT = 100;

	private static final int MAX_LIMIT = 1000;

	private static final int MAX_PARAMETER_CHARS = 2048;

	private Requests() {
	}

	/**
	 * Rejects oversized parameters before any work is done, and before an error message
	 * can repeat them.
	 */
	static void checkLengths(@Nullable String... parameters) {
		for (String parameter : parameters) {
			if (parameter != null && parameter.length() > MAX_PARAMETER_CHARS) {
				throw new EndpointProblemException(400,
						"A parameter of the request has %s characters, but the limit is %s."
							.formatted(parameter.length(), MAX_PARAMETER_CHARS));
			}
		}
	}

	static String required(String name, @Nullable String value, String meaning) {
		if (value == null || value.isEmpty()) {
			throw new EndpointProblemException(400,
					"The parameter '%s' is missing. Set it to %s.".formatted(name, meaning));
		}
		return value;
	}

	static int limit(@Nullable Integer limit) {
		int wanted = (limit != null) ? limit : DEFAULT_LIMIT;
		if (wanted < 1 || wanted > MAX_LIMIT) {
			throw new EndpointProblemException(400,
					"The parameter 'limit' is %s, but must be between 1 and %s.".formatted(wanted, MAX_LIMIT));
		}
		return wanted;
	}

	static long number(String text, String meaning) {
		try {
			return Long.parseLong(text);
		}
		catch (NumberFormatException ex) {
			throw new EndpointProblemException(400,
					"The parameter 'after' is '%s', but must be a numeric %s.".formatted(text, meaning), ex);
		}
	}

	static ClusterParts cluster(Map<String, ClusterParts> clusters, String name) {
		checkLengths(name);
		ClusterParts cluster = clusters.get(name);
		if (cluster == null) {
			throw new EndpointProblemException(404,
					"This instance does not belong to a cluster named '%s'. The available clusters are %s."
						.formatted(name, clusters.keySet()));
		}
		return cluster;
	}

	static MonitoredServer server(ClusterParts parts) {
		MonitoredServer server = parts.server();
		if (server == null) {
			throw noServer(parts.cluster());
		}
		return server;
	}

	static MonitoredServer raftServer(ClusterParts parts) {
		if (parts.database() != null) {
			throw new EndpointProblemException(409, "This operation applies only to a server list. In database mode, "
					+ "the database holds all data, and every instance writes to it.");
		}
		return server(parts);
	}

	static ReplicaView replica(ClusterParts parts) {
		return server(parts).replica().orElseThrow(() -> noServer(parts.cluster()));
	}

	static ReplicaView data(ClusterParts cluster) {
		ReplicaView replica = replica(cluster);
		ClusterView view = server(cluster).view();
		// A server that is still starting or has been removed may have no data. Reject
		// the request, because an empty response would suggest that the cluster is empty.
		if (view.status() == ClusterStatus.STARTING || view.role() == RaftRole.CLIENT) {
			throw new EndpointProblemException(503,
					"This instance does not currently hold the cluster's data. Send the request to another server."
							+ ((view.detail() != null) ? " Reason: " + view.detail() : ""));
		}
		return replica;
	}

	static Services services(ClusterParts parts, String what) {
		Services services = parts.services();
		if (services == null) {
			throw new EndpointProblemException(409,
					("The %s of cluster '%s' cannot be listed because the application has replaced the "
							+ "auto-configured Cluster bean.")
						.formatted(what, parts.cluster().name()));
		}
		return services;
	}

	private static EndpointProblemException noServer(Cluster cluster) {
		return new EndpointProblemException(409,
				"This instance is not a server of cluster '%s'. Send the request to a server."
					.formatted(cluster.name()));
	}

}
