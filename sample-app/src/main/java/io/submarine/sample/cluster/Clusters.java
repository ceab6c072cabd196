package io.submarine.sample.cluster;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

import io.submarine.cluster.Cluster;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.stereotype.Component;

/**
 * Provides access by name to the clusters that this instance belongs to, which are
 * {@code submarine-server}, {@code workbench-server} or both.
 */
@Component
public class Clusters {

	private final Map<String, Cluster> byName = new LinkedHashMap<>();

	Clusters(ObjectProvider<Cluster> clusters) {
		clusters.stream().forEach((cluster) -> this.byName.put(cluster.name(), cluster));
	}

	/**
	 * Returns the cluster to use for requests that do not specify one.
	 * @return the {@code submarine-server} cluster, or the only cluster if there is just
	 * one
	 */
	public Cluster primary() {
		return this.byName.values().iterator().next();
	}

	/**
	 * Returns the cluster with the given name.
	 * @param name the cluster name
	 * @return the cluster, or {@code null} if this instance does not belong to it
	 */
	public @Nullable Cluster find(String name) {
		return this.byName.get(name);
	}

	/**
	 * Returns the names of the clusters that this instance belongs to.
	 * @return the cluster names, starting with the primary cluster
	 */
	public Set<String> names() {
		return this.byName.keySet();
	}

}
