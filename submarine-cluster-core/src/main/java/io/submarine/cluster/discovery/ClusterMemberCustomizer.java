package io.submarine.cluster.discovery;

import java.util.Map;

/**
 * Adds attributes to the registration of this process. Beans of this type are called in
 * their order, for each cluster, whenever the process registers: at its start, again if
 * it was removed from the cluster, and after {@code Cluster.refreshAttributes()}.
 */
@FunctionalInterface
public interface ClusterMemberCustomizer {

	/**
	 * Adds attributes, which others find in
	 * {@link io.submarine.cluster.ClusterMember#attributes()}. May block. If it throws,
	 * the process is not registered yet, and the call is repeated.
	 * @param attributes the attributes by name; add yours to this map
	 */
	void customize(Map<String, String> attributes);

}
