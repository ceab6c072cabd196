package io.submarine.cluster.integration.faults;

import java.util.concurrent.Callable;

import io.submarine.cluster.integration.processes.ClusterProcesses;

import static org.awaitility.Awaitility.await;

/**
 * Waits for a long series of steps. {@link ClusterProcesses#LIMIT} applies to each step,
 * because a limit for the whole series would assert the speed of the machine, and its
 * failure would not show whether the cluster was slow or stuck.
 */
final class Progress {

	private Progress() {
	}

	static void awaitCount(String steps, int target, Callable<Integer> count) {
		int reached = 0;
		while (reached < target) {
			int previous = reached;
			reached = await("progress after %s of %s %s".formatted(previous, target, steps))
				.atMost(ClusterProcesses.LIMIT)
				.until(count, (current) -> current > previous);
		}
	}

}
