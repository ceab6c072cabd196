package io.submarine.cluster.internal.server.voters;

import java.util.concurrent.TimeUnit;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Logs why a server is waiting, if the same reason persists. A reason that needs an
 * operator is logged as a warning. The duration of a routine step depends on the machine
 * and the application, so such a step causes a warning only if it appears to be stuck.
 * This class is not thread-safe.
 */
final class ReasonLog {

	static final long STUCK_NANOS = TimeUnit.MINUTES.toNanos(5);

	private static final Logger logger = Loggers.get(ReasonLog.class);

	private final String subject;

	private String reason = "";

	private long sinceNanos;

	private boolean warned;

	/**
	 * Whether a step of the current wait has been logged. A slow startup passes through
	 * several steps, and one line is enough to explain the delay.
	 */
	private boolean informed;

	ReasonLog(String subject) {
		this.subject = subject;
	}

	/**
	 * Records the current reason, which is empty if the server is not waiting.
	 * @param quietNanos how long a reason must persist before it is logged
	 */
	void waiting(String current, boolean routine, long nowNanos, long quietNanos) {
		if (!current.equals(this.reason)) {
			this.reason = current;
			this.sinceNanos = nowNanos;
			this.warned = false;
			this.informed &= !current.isEmpty();
		}
		long waited = nowNanos - this.sinceNanos;
		if (current.isEmpty() || this.warned || waited <= quietNanos) {
			return;
		}
		this.warned = !routine || waited > STUCK_NANOS;
		if (this.warned || !this.informed) {
			this.informed = true;
			logger.atLevel(this.warned ? Level.WARN : Level.INFO).log("{} is waiting: {}", this.subject, current);
		}
	}

}
