package io.submarine.cluster.autoconfigure;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

import io.submarine.cluster.internal.node.ClusterNode;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.SmartLifecycle;

/** Starts and stops a part of each cluster of this process, in one phase. */
final class ClusterLifecycle implements SmartLifecycle {

	/** Before all components of the application at startup, after them at shutdown. */
	static final int FIRST = Integer.MIN_VALUE / 2;

	/**
	 * After the web server at startup, when its port is known; before its graceful
	 * shutdown, so that other members send no more requests.
	 */
	static final int LAST = SmartLifecycle.DEFAULT_PHASE;

	private final int phase;

	private final ListableBeanFactory beans;

	private final Consumer<ClusterNode> start;

	private final Function<ClusterNode, CompletableFuture<?>> stop;

	private volatile boolean running;

	ClusterLifecycle(int phase, ListableBeanFactory beans, Consumer<ClusterNode> start,
			Function<ClusterNode, CompletableFuture<?>> stop) {
		this.phase = phase;
		this.beans = beans;
		this.start = start;
		this.stop = stop;
	}

	@Override
	public void start() {
		this.running = true;
		clusters().forEach(this.start);
	}

	@Override
	public void stop() {
		stop(() -> {
		});
	}

	/** Spring waits for the callback, within its time limit for a phase. */
	@Override
	public void stop(Runnable stopped) {
		this.running = false;
		List<ClusterNode> reversed = new ArrayList<>(clusters());
		Collections.reverse(reversed);
		var unused = CompletableFuture.allOf(reversed.stream().map(this.stop).toArray(CompletableFuture[]::new))
			.whenComplete((done, failure) -> stopped.run());
	}

	/** Without those of a parent context, which runs them itself. */
	private Collection<ClusterNode> clusters() {
		return this.beans.getBeansOfType(ClusterNode.class).values();
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

	/** Other processes use this member while Spring pauses an idle test context. */
	@Override
	public boolean isPauseable() {
		return false;
	}

	@Override
	public int getPhase() {
		return this.phase;
	}

}
