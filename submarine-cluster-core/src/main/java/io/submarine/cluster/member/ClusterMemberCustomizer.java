package io.submarine.cluster.member;

import java.util.Map;

/**
 * Callback interface for adding custom attributes to the member record of this instance.
 * <p>
 * Beans of this type are called in order, once for each cluster, whenever the instance
 * registers as a member. This happens at startup, when the instance registers again after
 * it was removed from the cluster, when it is drained or undrained, and after a call to
 * {@code Cluster.refreshAttributes()}.
 */
@FunctionalInterface
public interface ClusterMemberCustomizer {

	/**
	 * Adds attributes to the member record. Other members can read them from
	 * {@link io.submarine.cluster.ClusterMember#attributes()}.
	 * <p>
	 * This method is allowed to block. If it throws an exception, the registration is
	 * postponed and the method is called again later.
	 * @param attributes the mutable map of attribute names to values, to which you add
	 * your attributes
	 */
	void customize(Map<String, String> attributes);

}
