package io.submarine.cluster.integration.processes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

import io.submarine.cluster.internal.transport.guard.PortGuard;

/**
 * Reports any event loop of this process that blocks on a lock or a file for 50 ms, which
 * stalls all connections of a server. A loop that is computing, loading classes or
 * starved of CPU is not reported, because that happens to every thread on a busy machine.
 * <p>
 * Taking a stack trace pauses the whole JVM, which distorts the times that the tests
 * measure. The watchdog therefore takes a stack trace only if a loop is waiting or has
 * stopped using CPU time. The instances of a {@link Deployment} are not watched.
 */
final class EventLoopWatchdog {

	/** The system property that enables the watchdog. */
	static final String ENABLED = "faults.watchdog";

	/**
	 * The file in the test directory that contains the stack traces of blocked loops.
	 */
	static final String REPORT = "blocked-event-loops.log";

	private static final Duration INTERVAL = Duration.ofMillis(10);

	/**
	 * The interval while a test starves the process of CPU time. A healthy loop then
	 * often gets no CPU time for 50 ms, and each stack trace pauses the JVM for more than
	 * 100 ms. With the normal interval, the servers were paused for half of the test.
	 */
	private static final Duration STARVED_INTERVAL = Duration.ofMillis(200);

	/**
	 * The watchdog counts samples instead of elapsed time, so that a pause of the whole
	 * process is treated as a single interval.
	 */
	private static final int INTERVALS = 5;

	private static final List<String> FILE_ACCESS = List.of("java.io.RandomAccessFile", "java.io.FileDescriptor",
			"java.io.FileOutputStream", "sun.nio.ch.FileChannelImpl");

	private final Path report;

	private final Map<Thread, Wait> waits = new HashMap<>();

	private final Map<Thread, Stall> stalls = new HashMap<>();

	private final ThreadMXBean management = ManagementFactory.getThreadMXBean();

	private final BooleanSupplier starved;

	EventLoopWatchdog(Path folder, BooleanSupplier starved) {
		this.starved = starved;
		this.report = folder.resolve(REPORT);
	}

	/**
	 * If the watchdog is enabled, samples the event loops until the process exits. The
	 * report is written to the working directory, which is the test directory.
	 */
	static void startIfEnabled() {
		if (Boolean.getBoolean(ENABLED)) {
			EventLoopWatchdog watchdog = new EventLoopWatchdog(Path.of(""), ServerMain::isSpinning);
			Thread thread = new Thread(() -> {
				while (!Thread.interrupted()) {
					LockSupport.parkNanos((ServerMain.isSpinning() ? STARVED_INTERVAL : INTERVAL).toNanos());
					watchdog.sample();
				}
			}, "watchdog");
			thread.setDaemon(true);
			thread.start();
		}
	}

	void sample() {
		Thread[] threads = new Thread[2 * Thread.activeCount()];
		Arrays.stream(threads, 0, Thread.enumerate(threads))
			.filter((thread) -> thread.getName().startsWith(PortGuard.THREADS))
			.forEach(this::sample);
	}

	private void sample(Thread loop) {
		if (loop.getState() == Thread.State.RUNNABLE) {
			this.waits.remove(loop);
			checkFileAccess(loop);
		}
		else {
			checkWait(loop);
		}
	}

	/**
	 * A loop is runnable both while it waits for a file and while it is idle. Only the
	 * stack trace distinguishes the two, and it cannot change until the loop runs again.
	 */
	private void checkFileAccess(Thread loop) {
		long cpuTime = this.management.getThreadCpuTime(loop.threadId());
		Stall before = this.stalls.get(loop);
		int intervals = (before != null && before.cpuTime() == cpuTime) ? before.intervals() + 1 : 0;
		this.stalls.put(loop, new Stall(cpuTime, intervals));
		if (intervals == INTERVALS) {
			List<StackTraceElement> stack = List.of(loop.getStackTrace());
			if (accessesFile(stack) && !loadsClass(stack)) {
				report(loop, stack);
			}
		}
	}

	private void checkWait(Thread loop) {
		List<StackTraceElement> stack = List.of(loop.getStackTrace());
		Wait before = this.waits.remove(loop);
		if (stack.isEmpty() || loadsClass(stack) || loop.getState() == Thread.State.RUNNABLE) {
			return;
		}
		int intervals = (before != null && before.stack().equals(stack)) ? before.intervals() + 1 : 0;
		this.waits.put(loop, new Wait(stack, intervals));
		if (intervals == INTERVALS && (!this.starved.getAsBoolean() || lockOwnerAccessesFile(loop))) {
			report(loop, stack);
		}
	}

	/**
	 * While a test starves the process of CPU time, any lock can take 50 ms to change its
	 * owner. A wait then proves a fault only if the owner is waiting for a file.
	 */
	private boolean lockOwnerAccessesFile(Thread loop) {
		ThreadInfo waiter = this.management.getThreadInfo(loop.threadId());
		ThreadInfo owner = (waiter != null && waiter.getLockOwnerId() > 0)
				? this.management.getThreadInfo(waiter.getLockOwnerId(), Integer.MAX_VALUE) : null;
		List<StackTraceElement> stack = (owner != null) ? List.of(owner.getStackTrace()) : List.of();
		return accessesFile(stack) && !loadsClass(stack);
	}

	private static boolean accessesFile(List<StackTraceElement> stack) {
		return stack.stream().anyMatch((frame) -> FILE_ACCESS.contains(frame.getClassName()));
	}

	private static boolean loadsClass(List<StackTraceElement> stack) {
		return stack.stream().anyMatch((frame) -> frame.getMethodName().equals("loadClass"));
	}

	private void report(Thread loop, List<StackTraceElement> stack) {
		String text = stack.stream()
			.map(String::valueOf)
			.collect(Collectors.joining("\n\tat ", loop + "\n\tat ", "\n"));
		try {
			Files.writeString(this.report, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Returns the stack traces that the processes of a test have reported, or an empty
	 * string if there are none.
	 */
	static String reported(Path folder) {
		try {
			return Files.exists(folder.resolve(REPORT)) ? Files.readString(folder.resolve(REPORT)) : "";
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private record Wait(List<StackTraceElement> stack, int intervals) {
	}

	private record Stall(long cpuTime, int intervals) {
	}

}
