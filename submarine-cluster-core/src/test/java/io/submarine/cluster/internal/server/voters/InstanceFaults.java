package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.List;
import java.util.Random;

import io.submarine.cluster.internal.server.voters.SimulatedContainer.Release;

/**
 * Injects faults that the seed chooses, after which the cluster must settle. In
 * Kubernetes, no operator helps it to settle. In Compose, an operator helps only if a
 * container was removed.
 */
final class InstanceFaults {

	private static final int FAULTS = 10;

	private static final int MAX_INSTANCES = 5;

	private final SimulatedPlatform platform;

	private final Random random;

	private boolean removedContainer;

	InstanceFaults(SimulatedPlatform platform) {
		this.platform = platform;
		this.random = platform.random;
		platform.misleadsNewPods = !platform.bootstrapDelay.isZero();
		platform.voters = platform.pick(List.of(1, 2, 3, 3, 3, 3, 3, 5));
		platform.copyTime = this.random.nextBoolean() ? Duration.ZERO : platform.seconds(0, 8);
	}

	void inKubernetes() {
		SimulatedDeployment deployment = new SimulatedDeployment(this.platform, 1 + this.random.nextInt(MAX_INSTANCES));
		deployment.maxUnavailable = this.random.nextInt(2);
		deployment.maxSurge = this.random.nextInt(1 - deployment.maxUnavailable, 3);
		deployment.hasReadinessProbe = this.random.nextInt(4) > 0;
		// Most runs have their faults after the founding.
		if (this.random.nextInt(4) > 0) {
			deployment.settle();
		}
		this.platform.dns.delayByChance();
		if (this.random.nextInt(4) == 0 && this.platform.findLeader() != null) {
			this.platform.createUnlisted().isListedAsLastResort = true;
		}
		suffer(() -> {
			SimulatedContainer pod = this.platform.pick(this.platform.containers);
			switch (this.random.nextInt(13)) {
				case 0, 1 -> pod.delete();
				case 2 -> pod.loseMachine(this.platform.seconds(0, 40));
				case 3 -> deployment.replicas = 1 + this.random.nextInt(MAX_INSTANCES);
				case 4 -> deployment.release = deployment.release.next();
				case 5 -> this.platform.voters()
					.stream()
					.filter((voter) -> voter != pod)
					.forEach((voter) -> voter.loseMachine(this.platform.seconds(0, 10)));
				default -> disturb(pod);
			}
		});
		deployment.settle();
	}

	/**
	 * The name leaves out a container that does not run. So new containers would rightly
	 * begin a cluster if no other one ran, which the faults avoid.
	 */
	void inCompose() {
		List<SimulatedContainer> containers = this.platform.containers;
		for (int i = this.random.nextInt(MAX_INSTANCES); i >= 0; i--) {
			this.platform.create(Release.FIRST);
		}
		this.platform.settle(() -> true);
		suffer(() -> {
			SimulatedContainer container = this.platform.pick(containers);
			switch (this.random.nextInt(14)) {
				case 0 -> container.stop();
				case 1 -> containers.forEach(SimulatedContainer::stop);
				case 2, 3, 4 -> containers.forEach(SimulatedContainer::start);
				case 5 -> addContainer();
				case 6 -> {
					if (containers.stream().filter((other) -> !other.isDeleted()).count() > 1) {
						this.removedContainer = true;
						container.delete();
					}
				}
				default -> disturb(container);
			}
		});
		this.platform.controller = this::operate;
		this.platform.settle(() -> true);
	}

	private void addContainer() {
		if (this.platform.containers.size() < MAX_INSTANCES
				&& this.platform.containers.stream().allMatch(SimulatedContainer::isReady)) {
			this.platform.setUnreliable(false);
			this.platform.cutOff();
			SimulatedContainer added = this.platform.create(Release.FIRST);
			this.platform.runUntil("it has joined", () -> added.disk.identity.dataSet() != 0);
		}
	}

	/** Starts what has stopped, and calls for a recovery where health advises it. */
	private void operate() {
		List<SimulatedContainer> containers = this.platform.containers;
		containers.forEach(SimulatedContainer::start);
		if (!this.removedContainer || !containers.stream()
			.allMatch((container) -> container.server != null && !container.server.paused && !container.isStopping())) {
			return;
		}
		for (SimulatedInstance server : this.platform.running()) {
			if (server.waitingFor != null && server.waitingFor.contains("endpoint at " + server.address)
					&& this.platform.recoveryRefusal(server, List.of()) == null) {
				server.note("is told to recover");
				server.recover(server.driver.dataSetsToReplace());
			}
		}
	}

	private void suffer(Runnable fault) {
		this.platform.setUnreliable(this.random.nextBoolean());
		for (int i = 0; i < FAULTS; i++) {
			this.platform.round();
			this.platform.runSeconds(0, (this.random.nextInt(8) == 0) ? 50 : 5);
			fault.run();
		}
		this.platform.runSeconds(0, 10);
		this.platform.note("faults end");
		this.platform.setUnreliable(false);
		this.platform.cutOff();
	}

	private void disturb(SimulatedContainer container) {
		switch (this.random.nextInt(8)) {
			case 0, 1 -> container.crash(this.platform.seconds(1, 20));
			case 2 -> container.pause(this.platform.seconds(1, 20));
			case 3 -> this.platform.cutOff(container);
			case 4 -> this.platform.cutOff(container, this.platform.pick(this.platform.containers));
			case 5 -> this.platform.cutOffBusyLeader();
			default -> this.platform.cutOff();
		}
	}

}
