package io.submarine.cluster.integration.faults;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import io.submarine.cluster.integration.processes.DatabaseDeployment.Instance;
import io.submarine.cluster.integration.processes.OwnedProcess;

import static io.submarine.cluster.integration.processes.DatabaseDeployment.await;
import static io.submarine.cluster.integration.processes.DatabaseInstanceMain.FAILED;
import static io.submarine.cluster.integration.processes.DatabaseInstanceMain.GAP;
import static org.assertj.core.api.Assertions.assertThat;

/** A watch on each instance for the unique keys that {@link InstanceWorkload} writes. */
final class InstanceWatches {

	/** A watch ends with its process, even if the instance is restarted. */
	private final Map<Instance, OwnedProcess> processes = new HashMap<>();

	private final InstanceWorkload load;

	private final long openedNanos;

	/** Opens the watches, which replace any earlier watches of the instances. */
	InstanceWatches(InstanceWorkload load, List<Instance> instances) {
		this.load = load;
		for (Instance instance : instances) {
			await("a watch on " + instance).until(() -> !instance.call("watch unique/").equals(FAILED));
			this.processes.put(instance, instance.process());
		}
		this.openedNanos = System.nanoTime();
	}

	/**
	 * Verifies that each watch whose process is still running has reported no gap, and
	 * has received every acknowledged write once and in order.
	 */
	void assertComplete() {
		Set<Long> written = new TreeSet<>(this.load.revisionsSince(this.openedNanos));
		long last = written.stream().mapToLong(Long::longValue).max().orElseThrow();
		this.processes.forEach((instance, process) -> {
			if (process.isAlive()) {
				List<Long> received = await("revision %s in the watch on %s".formatted(last, instance)).until(
						() -> received(instance), (revisions) -> revisions.stream().anyMatch((each) -> each >= last));
				Set<Long> missing = new TreeSet<>(written);
				missing.removeAll(new HashSet<>(received));
				assertThat(missing).as("revisions that the watch on %s has skipped", instance).isEmpty();
				assertThat(received).as("revisions in the watch on %s", instance).isSorted().doesNotHaveDuplicates();
			}
		});
	}

	private static List<Long> received(Instance instance) {
		List<String> items = Stream.of(instance.call("watched").split(" ", -1))
			.filter((item) -> !item.isEmpty() && !item.equals(FAILED))
			.toList();
		assertThat(items.stream().filter((item) -> item.startsWith(GAP))).as("gaps in the watch on %s", instance)
			.isEmpty();
		return items.stream().map(Long::valueOf).toList();
	}

}
