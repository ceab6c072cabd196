package io.submarine.cluster.benchmark.footprint;

import java.io.IOException;
import java.lang.management.ManagementFactory;

import io.submarine.cluster.job.ClusterScheduler;
import io.submarine.cluster.job.JobSchedule;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * A web application that does nothing. When its standard input is closed, the application
 * prints the figures that only its JVM knows, and exits.
 */
@SpringBootApplication
public class EmptyApplication {

	/** A schedule that is practically never due during a measurement. */
	private static final String LEAP_DAY = "0 0 3 29 2 *";

	public static void main(String[] arguments) throws IOException {
		try (ConfigurableApplicationContext context = SpringApplication.run(EmptyApplication.class, arguments)) {
			System.out.println("PORT " + context.getEnvironment().getProperty("local.server.port"));
			System.in.readAllBytes();
			print(Figure.CLASSES, (double) ManagementFactory.getClassLoadingMXBean().getTotalLoadedClassCount());
			print(Figure.THREADS, ManagementFactory.getThreadMXBean().getThreadCount());
			System.gc();
			print(Figure.HEAP, ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / 1e6);
		}
	}

	private static void print(Figure figure, double value) {
		System.out.println("FIGURE " + figure + " " + value);
	}

	@Profile("used")
	@Configuration(proxyBeanMethods = false)
	@EnableScheduling
	static class ClusterJob {

		@Scheduled(cron = LEAP_DAY, scheduler = "clusterScheduler")
		void run() {
		}

	}

	@Profile("tenants")
	@Configuration(proxyBeanMethods = false)
	static class ThousandJobs {

		ThousandJobs(ClusterScheduler scheduler) {
			for (int i = 0; i < 1_000; i++) {
				scheduler.schedule("report-" + i, JobSchedule.cron(LEAP_DAY), () -> {
				});
			}
		}

	}

	@Profile("redis")
	@Configuration(proxyBeanMethods = false)
	@EnableScheduling
	@EnableSchedulerLock(defaultLockAtMostFor = "10m")
	static class ShedLockJob {

		@Bean
		static LockProvider lockProvider(RedisConnectionFactory connections) {
			return new RedisLockProvider(connections);
		}

		@Scheduled(cron = LEAP_DAY)
		@SchedulerLock(name = "job")
		void run() {
		}

	}

}
