package io.submarine.cluster.benchmark.footprint;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import com.sun.management.OperatingSystemMXBean;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * A web application without code of its own. After an idle period, it prints its use of
 * resources, each figure as {@code figure <name> <value>}, and exits.
 */
@SpringBootApplication
public class EmptyApplication {

	/** The time in which a cluster elects its leader and reads its members. */
	private static final Duration IDLE = Duration.ofSeconds(4);

	/**
	 * The system property with the seconds for which idle processor time is measured,
	 * after as many for the JVM's compilers.
	 */
	static final String IDLE_SECONDS = "footprint.idle-seconds";

	public static void main(String[] arguments) throws IOException, InterruptedException {
		SpringApplication application = new SpringApplication(EmptyApplication.class);
		application.addListeners((ApplicationStartedEvent event) -> started());
		ConfigurableApplicationContext context = application.run(arguments);
		LockSupport.parkNanos(IDLE.toNanos());
		System.gc();
		figure(Figure.HEAP, ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20);
		figure(Figure.RESIDENT, residentMebibytes());
		figure(Figure.THREADS, ManagementFactory.getThreadMXBean().getThreadCount());
		long seconds = Long.getLong(IDLE_SECONDS, 0);
		if (seconds > 0) {
			TimeUnit.SECONDS.sleep(seconds);
			long before = processorNanos();
			TimeUnit.SECONDS.sleep(seconds);
			figure(Figure.IDLE, TimeUnit.NANOSECONDS.toMicros(processorNanos() - before) / seconds);
		}
		context.close();
	}

	private static long processorNanos() {
		return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime();
	}

	private static void started() {
		figure(Figure.START, System.currentTimeMillis() - ManagementFactory.getRuntimeMXBean().getStartTime());
		figure(Figure.PROCESSOR, TimeUnit.NANOSECONDS.toMillis(processorNanos()));
	}

	private static void figure(Figure name, long value) {
		System.out.println("figure %s %s".formatted(name.name().toLowerCase(Locale.ROOT), value));
	}

	/** As Linux counts it; 0 elsewhere. */
	private static long residentMebibytes() throws IOException {
		Path status = Path.of("/proc/self/status");
		if (!Files.exists(status)) {
			return 0;
		}
		return Files.readAllLines(status)
			.stream()
			.filter((line) -> line.startsWith("VmRSS:"))
			.mapToLong((line) -> Long.parseLong(line.replaceAll("\\D", "")) >> 10)
			.findFirst()
			.orElse(0);
	}

}
