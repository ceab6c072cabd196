package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

/**
 * The controller of a Kubernetes Deployment in a {@link DatabaseSimulation}. Like the
 * real controller, it replaces a terminating pod without waiting for that pod to exit.
 */
final class SimulatedDeployment {

	int replicas;

	Release release = Release.FIRST;

	int maxSurge = 1;

	int maxUnavailable;

	/** Without a readiness probe, a pod is available as soon as its process runs. */
	boolean hasReadinessProbe = true;

	/** Whether a new pod receives the lowest free address instead of an unused one. */
	boolean reusesAddresses;

	/** The time between the creation of a pod and the start of its process. */
	Duration startTime = Duration.ofSeconds(1);

	private final DatabaseSimulation cluster;

	private final List<Pod> pods = new ArrayList<>();

	SimulatedDeployment(DatabaseSimulation cluster, int replicas) {
		this.cluster = cluster;
		this.replicas = replicas;
		cluster.faults = this::reconcile;
	}

	void chooseRandomStrategy() {
		Random random = this.cluster.random;
		this.maxUnavailable = random.nextInt(2);
		this.maxSurge = random.nextInt(1 - this.maxUnavailable, 3);
		this.hasReadinessProbe = random.nextBoolean();
		this.reusesAddresses = random.nextBoolean();
	}

	void roll() {
		this.release = new Release(this.release.number() + 1, this.release.formatLevel());
	}

	void evict(DatabaseProcess process) {
		this.pods.removeIf((pod) -> pod.process == process);
		process.stop();
	}

	/** Returns whether all pods are ready with the current release. */
	boolean isComplete() {
		return this.cluster.processes.size() == this.replicas && this.pods.size() == this.replicas
				&& this.pods.stream().allMatch((pod) -> pod.release.equals(this.release) && pod.isReady());
	}

	void settle() {
		this.cluster.await(this::isComplete);
		this.cluster.settle();
	}

	private void reconcile() {
		this.pods.removeIf((pod) -> pod.process != null && !pod.process.isRunning());
		List<Pod> current = this.pods.stream().filter((pod) -> pod.release.equals(this.release)).toList();
		List<Pod> old = this.pods.stream().filter((pod) -> !current.contains(pod)).toList();
		long available = old.size() + current.stream().filter(this::isAvailable).count();
		if (current.size() > this.replicas) {
			deleteOneOf(current);
		}
		else if (current.size() < this.replicas && this.pods.size() < this.replicas + this.maxSurge) {
			Pod pod = new Pod(this.release);
			this.pods.add(pod);
			this.cluster.after(this.startTime, () -> start(pod));
		}
		else if (!old.isEmpty() && available > this.replicas - this.maxUnavailable) {
			deleteOneOf(old);
		}
	}

	private void start(Pod pod) {
		if (this.pods.contains(pod)) {
			pod.process = this.reusesAddresses ? this.cluster.add(lowestFreeAddress()) : this.cluster.add();
			pod.process.formatLevel = pod.release.formatLevel();
			pod.process.zone = "zone-" + this.cluster.random.nextInt(3);
		}
	}

	private ServerAddress lowestFreeAddress() {
		return IntStream.iterate(1, (number) -> number + 1)
			.mapToObj((number) -> new ServerAddress("i" + number, 1))
			.filter((free) -> this.cluster.processes.stream().noneMatch((process) -> process.address.equals(free)))
			.findFirst()
			.orElseThrow();
	}

	private boolean isAvailable(Pod pod) {
		return this.hasReadinessProbe ? pod.isReady() : pod.process != null;
	}

	private void deleteOneOf(List<Pod> candidates) {
		Pod deleted = candidates.stream()
			.filter((pod) -> !isAvailable(pod))
			.findFirst()
			.orElseGet(() -> candidates.get(this.cluster.random.nextInt(candidates.size())));
		this.pods.remove(deleted);
		if (deleted.process != null) {
			deleted.process.stop();
		}
	}

	/** A version of the application, with the highest format level that it supports. */
	record Release(int number, int formatLevel) {

		static final Release FIRST = new Release(1, 1);

	}

	private static final class Pod {

		private final Release release;

		private @Nullable DatabaseProcess process;

		Pod(Release release) {
			this.release = release;
		}

		boolean isReady() {
			return this.process != null && this.process.node != null && this.process.node.isReady();
		}

	}

}
