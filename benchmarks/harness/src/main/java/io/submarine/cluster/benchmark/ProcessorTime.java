package io.submarine.cluster.benchmark;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.HashMap;
import java.util.Map;

/**
 * Answers with the processor time of this process so far. That of its threads leaves out
 * compilers and garbage collection, which can take more than a light load.
 */
public final class ProcessorTime implements CommandLoop.Command {

	/** A thread that has ended counts with the time that was last seen. */
	private final Map<Long, Long> nanos = new HashMap<>();

	@Override
	public Message carryOut(Message request) {
		ThreadMXBean threads = ManagementFactory.getThreadMXBean();
		for (long id : threads.getAllThreadIds()) {
			this.nanos.merge(id, Math.max(0, threads.getThreadCpuTime(id)), Math::max);
		}
		return Message.of("done")
			.with("threads", this.nanos.values().stream().mapToLong(Long::longValue).sum())
			.with("process", ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos());
	}

}
