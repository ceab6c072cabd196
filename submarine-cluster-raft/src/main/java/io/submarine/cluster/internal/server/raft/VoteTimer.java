package io.submarine.cluster.internal.server.raft;

import java.util.Set;
import java.util.concurrent.TimeUnit;

import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.TimeoutExtension;

/**
 * The timer that limits how long a candidate waits for votes. The timeout triples after
 * each failed election. With a fixed timeout, no election could ever succeed while the
 * servers need longer than that timeout to persist their votes and respond. An election
 * takes six consecutive fsyncs.
 * <p>
 * A node becomes a candidate only after a majority has granted its pre-vote. The timeout
 * therefore does not grow while a majority of the servers is down.
 */
final class VoteTimer implements Timer {

	/**
	 * The time between two candidacies after which earlier failures are forgotten.
	 */
	private static final long RESET_NANOS = TimeUnit.MINUTES.toNanos(1);

	private final ElectionTimer timer;

	private final TimeoutExtension extension;

	private final Clock clock;

	private volatile long candidacyNanos;

	/**
	 * The time that failed elections have added to the timeout. Unlike the extension, it
	 * does not decay while the candidate is waiting.
	 */
	private volatile long backOffNanos;

	VoteTimer(Timer timer, TimeoutExtension extension, Clock clock) {
		this.timer = new ElectionTimer(timer, () -> this.candidacyNanos,
				() -> Math.max(extension.nanos(), this.backOffNanos), clock::nanoTime);
		this.extension = extension;
		this.clock = clock;
	}

	@Override
	public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
		long now = this.clock.nanoTime();
		if (now - this.candidacyNanos > RESET_NANOS) {
			this.backOffNanos = 0;
		}
		this.candidacyNanos = now;
		return this.timer.newTimeout((timeout) -> {
			this.extension.backOff(unit.toNanos(delay));
			this.backOffNanos = Math.min(TimeoutExtension.MAX_ELECTION_NANOS,
					3 * this.backOffNanos + 2 * unit.toNanos(delay));
			task.run(timeout);
		}, delay, unit);
	}

	@Override
	public Set<Timeout> stop() {
		return this.timer.stop();
	}

}
