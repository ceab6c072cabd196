package io.submarine.cluster.internal.event;

import org.springframework.context.SmartLifecycle;

/**
 * A {@link SmartLifecycle} that keeps running when Spring pauses an idle test context,
 * because other instances may still depend on this instance during the pause. A subclass
 * that overrides {@link #start} or {@link #stop()} must call the inherited method.
 */
public abstract class PhasedLifecycle implements SmartLifecycle {

	private final int phase;

	private volatile boolean running;

	protected PhasedLifecycle(int phase) {
		this.phase = phase;
	}

	@Override
	public void start() {
		this.running = true;
	}

	@Override
	public void stop() {
		this.running = false;
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

	@Override
	public boolean isPauseable() {
		return false;
	}

	@Override
	public int getPhase() {
		return this.phase;
	}

}
