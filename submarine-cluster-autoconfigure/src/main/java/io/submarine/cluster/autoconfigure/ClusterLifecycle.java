package io.submarine.cluster.autoconfigure;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

import io.submarine.cluster.internal.event.PhasedLifecycle;
import io.submarine.cluster.internal.instance.ClusterInstance;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

/**
 * A {@link SmartLifecycle} that runs one startup step and one shutdown step for every
 * cluster of this instance, in a given phase.
 */
final class ClusterLifecycle extends PhasedLifecycle {

	/**
	 * Phase that starts before all application components and stops after them.
	 */
	static final int FIRST = Integer.MIN_VALUE / 2;

	/**
	 * Phase that starts after the web server, when the HTTP port is known. It stops
	 * before the graceful shutdown of the web server, so that other instances stop
	 * sending requests to this instance first.
	 */
	static final int LAST = SmartLifecycle.DEFAULT_PHASE;

	/**
	 * Phase in which Spring's task schedulers wait for their threads. If the library
	 * waited for its jobs in another phase, one long run would use up two timeouts.
	 */
	static final int SCHEDULERS = ExecutorConfigurationSupport.DEFAULT_PHASE;

	private final ListableBeanFactory beans;

	private final Consumer<ClusterInstance> start;

	private final Function<ClusterInstance, CompletableFuture<?>> stop;

	ClusterLifecycle(int phase, ListableBeanFactory beans, Consumer<ClusterInstance> start,
			Function<ClusterInstance, CompletableFuture<?>> stop) {
		super(phase);
		this.beans = beans;
		this.start = start;
		this.stop = stop;
	}

	@Override
	public void start() {
		super.start();
		clusters().forEach(this.start);
	}

	@Override
	public void stop() {
		stop(() -> {
		});
	}

	/**
	 * Runs the shutdown step for all clusters, in reverse order, and invokes the callback
	 * when all steps have finished. Spring waits for the callback for up to
	 * {@code spring.lifecycle.timeout-per-shutdown-phase}.
	 */
	@Override
	public void stop(Runnable stopped) {
		super.stop();
		List<ClusterInstance> reversed = new ArrayList<>(clusters());
		Collections.reverse(reversed);
		var _ = CompletableFuture.allOf(reversed.stream().map(this.stop).toArray(CompletableFuture[]::new))
			.whenComplete((done, failure) -> stopped.run());
	}

	/**
	 * Returns the clusters defined in this application context. Clusters of a parent
	 * context are excluded because the parent manages their lifecycle.
	 */
	private Collection<ClusterInstance> clusters() {
		return this.beans.getBeansOfType(ClusterInstance.class).values();
	}

}
