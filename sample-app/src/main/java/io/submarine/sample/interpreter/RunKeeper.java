package io.submarine.sample.interpreter;

import java.util.LinkedHashSet;
import java.util.Set;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.metadata.MetadataEntry;

/**
 * Prevents runs from getting stuck. It marks a run as failed if its interpreter has left
 * the cluster, and starts an interpreter for each group that has waiting runs but no
 * interpreter.
 * <p>
 * Every server performs this check periodically and whenever a member leaves. Conditional
 * transactions and the group's lock prevent the servers from doing the same work twice.
 */
final class RunKeeper {

	private final Cluster cluster;

	private final Interpreters interpreters;

	private final Runs runs;

	RunKeeper(Cluster cluster, Interpreters interpreters) {
		this.cluster = cluster;
		this.interpreters = interpreters;
		this.runs = new Runs(cluster);
	}

	void checkRuns() {
		Set<String> wanted = new LinkedHashSet<>();
		for (MetadataEntry<Run> run : this.runs.all()) {
			if (!run.value().isWaiting()) {
				this.runs.endLost(run, false);
			}
			else if (!this.runs.hasInterpreter(run.value().groupId())) {
				wanted.add(run.value().groupId());
			}
		}
		wanted.forEach((groupId) -> this.interpreters.ensure(this.cluster, groupId));
	}

}
