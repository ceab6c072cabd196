package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.testing.LogOnlyInReplay;
import io.submarine.cluster.testing.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs {@link VoterSimulation} with the selected {@link Seeds}. */
@Tag("simulation")
@ExtendWith(LogOnlyInReplay.class)
class VoterSimulationTests {

	@Test
	void safetyInvariantsHoldUnderRandomFaultsAndMembershipConvergesAfterwards() {
		Seeds.forEach(Seeds.count(2_000), (seed) -> {
			List<String> events = run(seed);
			if (Seeds.isReplay()) {
				events.forEach(System.out::println);
			}
		});
	}

	@Test
	void lostServersThatReturnAfterSeveralRecoveriesMarkTheirDataAsReplaced() {
		ServerListCluster cluster = new ServerListCluster(1);
		ServerAddress survivor = ServerListCluster.address('a');
		List<String> generations = List.of("bc", "de", "fg");
		for (String others : generations) {
			List<ServerAddress> list = ServerListCluster.addresses("a" + others);
			list.forEach((server) -> cluster.start(server, list));
			advance(cluster);
			List<ServerAddress> lost = ServerListCluster.addresses(others);
			lost.forEach(cluster::stop);
			advance(cluster);
			assertThat(cluster.recover(cluster.servers.get(survivor), lost)).isNull();
			advance(cluster);
		}
		for (String others : generations) {
			List<ServerAddress> returning = ServerListCluster.addresses(others);
			returning.forEach((server) -> cluster.start(server, ServerListCluster.addresses("a" + others)));
			advance(cluster);
			assertThat(returning).allMatch((server) -> cluster.disk(server).replaced, "has retired");
		}
	}

	private static void advance(ServerListCluster cluster) {
		for (int round = 0; round < 10; round++) {
			cluster.round(Duration.ofMillis(1100), () -> {
			});
		}
	}

	@Test
	void sameSeedProducesTheSameEvents() {
		for (long seed = 0; seed < 10; seed++) {
			assertThat(run(seed)).as("seed %s", seed).isNotEmpty().isEqualTo(run(seed));
		}
	}

	@Test
	void firstHundredSeedsCoverEachKindOfFaultAndMembershipEvent() {
		String events = LongStream.range(0, 100)
			.mapToObj(this::run)
			.flatMap(List::stream)
			.distinct()
			.collect(Collectors.joining("\n"));
		assertThat(events).contains("bootstraps data set 2", "loses its disk", "the list is now",
				"transfers leadership", "is a client", "recovers", "retires", "crashes within a step",
				"fails within a step", "under a new id");
	}

	private List<String> run(long seed) {
		VoterSimulation simulation = new VoterSimulation(seed);
		try {
			simulation.run();
			return simulation.events();
		}
		catch (AssertionError | RuntimeException ex) {
			throw new AssertionError("replay with -Dsimulation.seed=%s: %s, after:%n%s".formatted(seed, ex.getMessage(),
					String.join("\n", simulation.events())), ex);
		}
	}

}
