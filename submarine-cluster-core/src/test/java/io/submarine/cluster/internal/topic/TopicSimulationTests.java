package io.submarine.cluster.internal.topic;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

import io.submarine.cluster.internal.topic.SimulatedTopics.Instance;
import io.submarine.cluster.testing.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks the delivery and gap rules under faults that a seed determines.
 */
@Tag("simulation")
class TopicSimulationTests {

	private static final int INSTANCES = 3;

	private static final int TOPICS = 3;

	@Test
	void serverRestartsAndDroppedRequestsCauseNeitherMessageLossNorGaps() {
		Seeds.forEach(Seeds.count(50), (seed) -> simulate(seed, false));
	}

	@Test
	void everyLossIsReportedBeforeTheNextMessage() {
		Seeds.forEach(Seeds.count(200), (seed) -> simulate(seed, true));
	}

	private static void simulate(long seed, boolean outages) {
		SimulatedTopics cluster = new SimulatedTopics(seed, (outages && seed % 2 == 0) ? 4096 : 1 << 20);
		RandomGenerator random = cluster.random;
		cluster.loss = 0.1;
		IntStream.range(0, INSTANCES).forEach(cluster::start);
		int[] published = new int[INSTANCES * TOPICS];
		List<Runnable> checks = new ArrayList<>();
		for (int step = 0; step < 150; step++) {
			int index = random.nextInt(INSTANCES);
			Instance instance = cluster.instances.get(index);
			int server = random.nextInt(3);
			switch (random.nextInt(outages ? 13 : 8)) {
				case 0 -> {
					int from = random.nextInt(published.length);
					int before = published[from];
					NumberListener listener = new NumberListener().subscribe(instance.topics, "from-" + from);
					checks.add(() -> check(seed, listener.calls(), before, published[from], outages));
				}
				case 1 -> cluster.restart(server);
				case 2 -> instance.listenTo(server);
				case 3 -> cluster.time.advance(Duration.ofMillis(random.nextInt(3000)));
				case 8 -> instance.unreachable.add(server);
				case 9 -> instance.unreachable.clear();
				case 10 -> instance.listenTo(-1);
				case 11 -> instance.listeners.pause(Duration.ofSeconds(random.nextInt(10)));
				case 12 -> cluster.advance(random.nextInt(15));
				default -> {
					for (int i = random.nextInt(20); i >= 0; i--) {
						// Uneven traffic makes full buffers drop messages between others.
						int topic = index * TOPICS + random.nextInt(1 + random.nextInt(TOPICS));
						instance.topics.publish("from-" + topic, ++published[topic]);
					}
				}
			}
			cluster.time.advance(Duration.ofMillis(random.nextInt(4)));
		}
		for (Instance instance : cluster.instances) {
			instance.unreachable.clear();
			instance.listenTo(random.nextInt(3));
		}
		cluster.advance(30);
		checks.forEach(Runnable::run);
	}

	private static void check(long seed, List<Integer> calls, int before, int published, boolean outages) {
		int last = 0;
		boolean gap = false;
		for (int call : calls) {
			boolean valid = (call == NumberListener.GAP) ? outages
					: (call > last && (gap || call <= Math.max(last, before) + 1));
			if (!valid) {
				throw new AssertionError(
						"Seed %s: unexpected call %s after %s in %s".formatted(seed, call, last, calls));
			}
			gap = call == NumberListener.GAP;
			last = Math.max(last, call);
		}
		assertThat(gap || Math.max(last, before) == published)
			.as("Seed %s: %s ends with %s or a gap", seed, calls, published)
			.isTrue();
	}

}
