package io.submarine.cluster.internal.server.raft;

import java.util.Set;
import java.util.concurrent.TimeUnit;

import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.concurrent.TimeoutExtension;

/**
 * The timer that limits how long a candidate waits for votes. The timeout doubles after
 * each failed election. With a fixed timeout, no election could ever succeed while the
 * servers need longer than that timeout to persist their votes and respond.
 * <p>
 * A node becomes a candidate only after a majority has granted its pre-vote. The timeout
 * therefore does not grow while a majority of the servers is down.
 */
final class VoteTimer implements Timer {

	private final ElectionTimer timer;

	private final TimeoutExtension extension;

	private final Clock clock;

	private volatile long candidacyNanos;

	VoteTimer(Timer timer, TimeoutExtension extension, Clock clock) {
		this.timer = new ElectionTimer(timer, () -> this.candidacyNanos, extension::nanos, clock::nanoTime);
		this.extension = extension;
		this.clock = clock;
	}

	@Override
	public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
		this.candidacyNanos = this.clock.nanoTime();
		return this.timer.newTimeout((timeout) -> {
			this.extension.backOff(unit.toNanos(delay));
			task.run(timeout);
		}, delay, unit);
	}

	@Override
	public Set<Timeout> stop() {
		return this.timer.stop();
	}

}
