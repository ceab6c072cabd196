package io.submarine.cluster.internal.server.voters;

import java.util.List;

import io.submarine.cluster.internal.server.voters.SimulatedContainer.Release;

/**
 * The controller of a Kubernetes Deployment. It never waits for a pod to end: one that is
 * being deleted no longer counts.
 */
final class SimulatedDeployment {

	final SimulatedPlatform platform;

	int replicas;

	Release release = Release.FIRST;

	int maxSurge = 1;

	int maxUnavailable;

	/** Without it, a pod counts as available as soon as its process runs. */
	boolean hasReadinessProbe = true;

	/** A paused Deployment changes nothing. */
	boolean paused;

	SimulatedDeployment(SimulatedPlatform platform, int replicas) {
		this.platform = platform;
		this.replicas = replicas;
		platform.controller = this::reconcile;
	}

	private List<SimulatedContainer> active() {
		return this.platform.containers.stream().filter((pod) -> pod.listed && !pod.isDeleted()).toList();
	}

	private boolean isAvailable(SimulatedContainer pod) {
		return this.hasReadinessProbe ? pod.isReady() : pod.runs();
	}

	private void reconcile() {
		boolean changed = !this.paused;
		while (changed) {
			changed = changeOnePod();
		}
	}

	private boolean changeOnePod() {
		List<SimulatedContainer> pods = active();
		List<SimulatedContainer> current = pods.stream().filter((pod) -> pod.release.equals(this.release)).toList();
		if (current.size() > this.replicas) {
			firstToDelete(current).delete();
			return true;
		}
		if (current.size() < this.replicas && pods.size() < this.replicas + this.maxSurge) {
			this.platform.create(this.release);
			return true;
		}
		List<SimulatedContainer> old = pods.stream().filter((pod) -> !current.contains(pod)).toList();
		if (!old.isEmpty() && old.size() + current.stream().filter(this::isAvailable).count() > this.replicas
				- this.maxUnavailable) {
			firstToDelete(old).delete();
			return true;
		}
		return false;
	}

	private SimulatedContainer firstToDelete(List<SimulatedContainer> pods) {
		List<SimulatedContainer> unavailable = pods.stream().filter((pod) -> !isAvailable(pod)).toList();
		return this.platform.pick(unavailable.isEmpty() ? pods : unavailable);
	}

	/** Runs until all pods have the release, and the cluster is settled. */
	void settle() {
		this.platform.settle(() -> {
			List<SimulatedContainer> pods = this.platform.containers.stream().filter((pod) -> pod.listed).toList();
			return pods.size() == this.replicas && pods.stream().allMatch((pod) -> pod.release.equals(this.release));
		});
	}

}
