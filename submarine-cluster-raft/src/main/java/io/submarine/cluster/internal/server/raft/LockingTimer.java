package io.submarine.cluster.internal.server.raft;

import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;

/**
 * A timer whose tasks hold the lock that excludes the shutdown of a Raft node, and are
 * skipped during that shutdown. JRaft releases its own lock in the middle of a pre-vote,
 * and logs an error if the node shuts down at that point.
 */
record LockingTimer(Timer timer, Lock lock) implements Timer {

	@Override
	public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
		return this.timer.newTimeout((timeout) -> {
			if (!this.lock.tryLock()) {
				return;
			}
			try {
				task.run(timeout);
			}
			finally {
				this.lock.unlock();
			}
		}, delay, unit);
	}

	@Override
	public Set<Timeout> stop() {
		return this.timer.stop();
	}

}
