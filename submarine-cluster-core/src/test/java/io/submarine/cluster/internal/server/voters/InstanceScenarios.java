package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.internal.server.voters.SimulatedContainer.Release;
import io.submarine.cluster.testing.LogOnlyInReplay;
import io.submarine.cluster.testing.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/** The base class of the tests that run scenarios on a {@link SimulatedPlatform}. */
@Tag("simulation")
@ExtendWith(LogOnlyInReplay.class)
abstract class InstanceScenarios {

	static final long SEEDS = Seeds.count(15);

	static final long SEEDS_OF_SCENARIO = SEEDS / 5;

	/** Returns the stopped containers of the first of two clusters. */
	static List<SimulatedContainer> stopAndFoundAnother(SimulatedPlatform platform, int number) {
		createContainers(platform, number);
		List<SimulatedContainer> earlier = List.copyOf(platform.containers);
		earlier.forEach((container) -> container.crash(Duration.ofHours(1)));
		platform.abandonWrites();
		platform.containers.clear();
		createContainers(platform, 1);
		platform.containers.addAll(earlier);
		return earlier;
	}

	static boolean isVoterIn(SimulatedNetwork.Disk disk, PeerId peer) {
		return Objects.requireNonNull(disk.voters()).all().contains(peer);
	}

	/** The events hit a settled Deployment, which must keep its data set. */
	void inKubernetes(int leastReplicas, int mostReplicas, Events events) {
		simulate(SEEDS_OF_SCENARIO, true, (platform) -> {
			SimulatedDeployment deployment = new SimulatedDeployment(platform,
					platform.random.nextInt(leastReplicas, mostReplicas + 1));
			deployment.settle();
			platform.dns.refreshCaches();
			platform.dns.delayByChance();
			events.happen(platform, deployment);
			deployment.settle();
			assertThat(platform.dataSets).as("the data sets").hasSize(1);
		});
	}

	/**
	 * As {@link #inKubernetes}, with the times of the manifest and a DNS that is not
	 * late.
	 */
	void withManifest(int replicas, Events events) {
		simulate(SEEDS_OF_SCENARIO, true, (platform) -> {
			platform.useManifest();
			SimulatedDeployment deployment = new SimulatedDeployment(platform, replicas);
			deployment.settle();
			events.happen(platform, deployment);
			deployment.settle();
			assertThat(platform.dataSets).as("the data sets").hasSize(1);
		});
	}

	/**
	 * Applies the events to a Deployment whose voters have not changed for a long time.
	 */
	void afterLongUptime(int replicas, Events events) {
		simulate(SEEDS_OF_SCENARIO, true, (platform) -> {
			SimulatedDeployment deployment = new SimulatedDeployment(platform, replicas);
			deployment.settle();
			platform.runSeconds(50, 55);
			events.happen(platform, deployment);
		});
	}

	static List<SimulatedContainer> standbys(SimulatedPlatform platform) {
		return platform.containers.stream().filter((pod) -> !pod.hasVote()).toList();
	}

	/** The events hit a settled service of Compose, which must keep its data set. */
	void inCompose(int leastContainers, int mostContainers, Consumer<SimulatedPlatform> events) {
		simulate(SEEDS_OF_SCENARIO, false, (platform) -> {
			createContainers(platform, platform.random.nextInt(leastContainers, mostContainers + 1));
			events.accept(platform);
			platform.settle(() -> true);
			assertThat(platform.dataSets).as("the data sets").hasSize(1);
		});
	}

	static void createContainers(SimulatedPlatform platform, int number) {
		for (int i = 0; i < number; i++) {
			platform.create(Release.FIRST);
		}
		platform.settle(() -> true);
	}

	void simulate(long seeds, boolean ephemeral, Consumer<SimulatedPlatform> scenario) {
		Seeds.forEach(seeds, (seed) -> {
			List<String> events = run(seed, ephemeral, scenario);
			if (Seeds.isReplay()) {
				events.forEach(System.out::println);
			}
		});
	}

	List<String> run(long seed, boolean ephemeral, Consumer<SimulatedPlatform> scenario) {
		SimulatedPlatform platform = new SimulatedPlatform(seed, ephemeral);
		try {
			scenario.accept(platform);
			return platform.events;
		}
		catch (AssertionError | RuntimeException ex) {
			throw new AssertionError("replay with -Dsimulation.seed=%s: %s, after:%n%s".formatted(seed, ex.getMessage(),
					String.join("\n", platform.events)), ex);
		}
	}

	interface Events {

		void happen(SimulatedPlatform platform, SimulatedDeployment deployment);

	}

}
