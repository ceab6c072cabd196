package io.submarine.cluster.benchmark.application;

import io.submarine.cluster.benchmark.client.Input.Order;
import io.submarine.cluster.benchmark.client.Trial;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.job.ClusterJobs;
import io.submarine.cluster.job.JobOptions;
import io.submarine.cluster.lock.ClusterLocked;
import io.submarine.cluster.task.TaskHandler;

import org.springframework.cache.annotation.CacheEvict;
import org.springframework.context.annotation.Profile;
import org.springframework.scheduling.annotation.Scheduled;

/** The beans with this library's annotations. */
final class Annotated {

	private Annotated() {
	}

	@ClusterEventType("shipped")
	record Shipped(Order order) {
	}

	@Profile(FeatureApplication.LIBRARY)
	static class Calls {

		@ClusterLocked(name = "annotated", key = "#name")
		public void locked(String name, Runnable section) {
			section.run();
		}

		@CacheEvict("orders")
		public void evict(long number) {
		}

	}

	/**
	 * Runs in the calling process, because db-scheduler starts only local tasks at once.
	 */
	@Profile("caller-role & (" + FeatureApplication.LIBRARY + ")")
	static class Work {

		static volatile boolean measuringJob;

		private final ClusterJobs jobs;

		Work(ClusterJobs jobs) {
			this.jobs = jobs;
		}

		@TaskHandler(value = "order", concurrency = Sql.TASK_THREADS)
		void handle(Order order) {
			Trial.current().received(order);
		}

		@TaskHandler(value = "check", concurrency = Sql.TASK_THREADS)
		void check(Order order) {
			Trial.current().checkValue(order.withNumber(0));
		}

		/** Pauses itself, so that it does not disturb the other rows. */
		@Scheduled(fixedDelay = 1, scheduler = "clusterScheduler")
		@JobOptions(name = "annotated")
		void run() {
			if (measuringJob) {
				JobRuns.record();
			}
			else {
				this.jobs.pause("annotated");
			}
		}

	}

	@Profile("partner-role & (" + FeatureApplication.LIBRARY + ")")
	static class Listener {

		@ClusterEventListener
		void onShipped(Shipped event) {
			Trial.current().received(event.order());
		}

	}

}
