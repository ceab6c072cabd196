package io.submarine.cluster.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import io.submarine.cluster.metadata.AsyncClusterMetadataOperations;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Updates one key continuously from three instances, on a simulated clock. */
@Tag("simulation")
class UpdateContentionTests {

	private final List<Throwable> failures = new ArrayList<>();

	private int attempts;

	private int updates;

	@ParameterizedTest(name = "{0} callers on the instance with the lowest latency")
	@ValueSource(ints = { 1, 32 })
	void contendedUpdatesAllSucceedEvenIfOneInstanceHasLowerLatencyToTheLeader(int closeCallers) {
		SimulatedScheduler time = new SimulatedScheduler(1);
		SimulatedCluster cluster = new SimulatedCluster(time, new History(time));
		for (int instance = 0; instance < 3; instance++) {
			SimulatedScheduler scheduler = time.newProcess();
			SimulatedNetwork network = new SimulatedNetwork(cluster, scheduler.newLoop("network"), time);
			network.responses.delay(Duration.ofMillis((instance == 0) ? 0 : 5), Duration.ofHours(1));
			RoutedClusterClient client = new RoutedClusterClient(
					ClientSettings.of(SimulatedCluster.NAME, "instance-" + instance,
							cluster.servers.stream().map((server) -> server.address).toList()),
					network, null, scheduler);
			client.start();
			AsyncClusterMetadataOperations store = MetadataTemplates.of(client).async();
			IntStream.range(0, (instance == 0) ? closeCallers : 32).forEach((caller) -> updateRepeatedly(store));
		}
		time.advance(Duration.ofSeconds(30));
		assertThat(this.failures).isEmpty();
		assertThat(this.updates).isGreaterThan(1_000);
		assertThat(this.attempts).isLessThan(3 * this.updates);
	}

	private void updateRepeatedly(AsyncClusterMetadataOperations store) {
		var _ = store.update("hot", Long.class, (count) -> {
			this.attempts++;
			return (count != null) ? count + 1 : 1L;
		}).whenComplete((entry, failure) -> {
			if (failure != null) {
				this.failures.add(failure);
			}
			else {
				this.updates++;
				updateRepeatedly(store);
			}
		});
	}

}
