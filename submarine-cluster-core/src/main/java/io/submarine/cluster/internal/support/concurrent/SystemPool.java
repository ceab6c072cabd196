package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.slf4j.Logger;

/**
 * A {@link Pool} that passes its tasks to one of the JDK's executors, and replaces that
 * executor when it is stopped.
 */
final class SystemPool implements Pool {

	private static final Logger logger = Loggers.get(SystemPool.class);

	/** The pool whose task the current thread is running. */
	private static final ScopedValue<SystemPool> CURRENT = ScopedValue.newInstance();

	private final String name;

	private final Supplier<ExecutorService> executors;

	private final ThreadStarter starter;

	/** The tasks for which the executor has not been able to start a thread yet. */
	@GuardedBy("this")
	private final Queue<Runnable> backlog = new ArrayDeque<>();

	@GuardedBy("this")
	private ExecutorService executor;

	SystemPool(String name, Supplier<ExecutorService> executors) {
		this.name = name;
		this.executors = executors;
		this.executor = executors.get();
		this.starter = new ThreadStarter(name, ThreadLoop.TIMER, this::handOver);
	}

	@Override
	public synchronized void execute(Runnable task) {
		this.backlog.add(() -> run(task));
		this.starter.start();
	}

	private synchronized void handOver() {
		while (!this.backlog.isEmpty()) {
			this.executor.execute(this.backlog.element());
			this.backlog.remove();
		}
	}

	private void run(Runnable task) {
		try {
			ScopedValue.where(CURRENT, this).run(() -> CallScope.run(task));
		}
		catch (Throwable ex) {
			logger.error("A task in the thread pool '{}' threw an unexpected exception", this.name, ex);
		}
	}

	@Override
	public void stop(Duration limit) {
		ExecutorService stopping;
		synchronized (this) {
			stopping = this.executor;
			this.executor = this.executors.get();
		}
		stopping.shutdown();
		// A task of this pool would wait for itself.
		if (!(CURRENT.isBound() && equals(CURRENT.get()))) {
			DaemonThreads.join(stopping, limit).forEach(this::execute);
		}
	}

}
