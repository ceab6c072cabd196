package io.submarine.cluster.benchmark.tasks;

import java.util.List;

import org.springframework.transaction.PlatformTransactionManager;

/** One instance of a system that runs tasks. */
interface Engine {

	/** The number of threads for tasks on each instance. */
	int THREADS = 20;

	/** The number of threads for jobs on each instance. */
	int JOB_THREADS = 8;

	void enqueue(String data);

	/** Enqueues the tasks with the system's API for bulk inserts. */
	void enqueueAll(List<String> data);

	/** Registers the given number of jobs with the same cron expression in UTC. */
	void scheduleJobs(int count, String cron);

	/** Returns the manager of the transactions in which {@link #enqueue} takes part. */
	default PlatformTransactionManager transactionManager() {
		throw new UnsupportedOperationException("This system does not enqueue in the caller's transaction");
	}

	/** Shortens the time to detect a crash, if the system's default is minutes. */
	default void expectCrash() {
	}

}
