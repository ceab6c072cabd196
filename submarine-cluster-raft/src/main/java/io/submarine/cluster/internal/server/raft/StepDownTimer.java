package io.submarine.cluster.internal.server.raft;

import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * The timer with which a leader checks that it still has a quorum. The only voter is its
 * own quorum, so the check is suspended until that voter starts a membership change.
 */
final class StepDownTimer implements Timer {

	private final Timer timer;

	private final BooleanSupplier leadsAlone;

	@GuardedBy("this")
	private @Nullable TimerTask suspended;

	@GuardedBy("this")
	private boolean required;

	StepDownTimer(Timer timer, BooleanSupplier leadsAlone) {
		this.timer = timer;
		this.leadsAlone = leadsAlone;
	}

	@Override
	public synchronized Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
		this.suspended = null;
		return this.timer.newTimeout((timeout) -> {
			if (!this.leadsAlone.getAsBoolean() || !trySuspend(task)) {
				task.run(timeout);
			}
		}, delay, unit);
	}

	private synchronized boolean trySuspend(TimerTask task) {
		this.suspended = this.required ? null : task;
		return !this.required;
	}

	/**
	 * Resumes the check permanently. The leader remains the only voter while a new server
	 * catches up, and nothing would resume the check if it were suspended again during
	 * that time.
	 */
	synchronized void resume() {
		this.required = true;
		if (this.suspended != null) {
			newTimeout(this.suspended, 0, TimeUnit.NANOSECONDS);
		}
	}

	@Override
	public Set<Timeout> stop() {
		synchronized (this) {
			this.required = true;
			this.suspended = null;
		}
		return this.timer.stop();
	}

}
