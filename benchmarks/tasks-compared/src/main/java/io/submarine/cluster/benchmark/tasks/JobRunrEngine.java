package io.submarine.cluster.benchmark.tasks;

import java.util.List;

import javax.sql.DataSource;

import org.jobrunr.configuration.JobRunr;
import org.jobrunr.jobs.lambdas.JobRequest;
import org.jobrunr.jobs.lambdas.JobRequestHandler;
import org.jobrunr.scheduling.JobRequestScheduler;
import org.jobrunr.server.BackgroundJobServerConfiguration;
import org.jobrunr.storage.sql.common.SqlStorageProviderFactory;

/**
 * The free edition of JobRunr, with the shortest poll interval that it accepts. The class
 * is public because JobRunr instantiates its nested classes.
 */
public final class JobRunrEngine implements Engine {

	private final JobRequestScheduler scheduler;

	JobRunrEngine(DataSource dataSource) {
		this.scheduler = JobRunr.configure()
			.useStorageProvider(SqlStorageProviderFactory.using(dataSource))
			.useBackgroundJobServer(BackgroundJobServerConfiguration.usingStandardBackgroundJobServerConfiguration()
				.andWorkerCount(THREADS)
				.andPollIntervalInSeconds(5))
			.initialize()
			.getJobRequestScheduler();
	}

	@Override
	public void enqueue(String data) {
		this.scheduler.enqueue(new Request(data));
	}

	@Override
	public void enqueueAll(List<String> data) {
		this.scheduler.enqueue(data.stream().map(Request::new));
	}

	@Override
	public void scheduleJobs(int count, String cron) {
		throw new UnsupportedOperationException("The free edition of JobRunr supports only 100 recurring jobs");
	}

	/**
	 * A task.
	 *
	 * @param data the task's data
	 */
	public record Request(String data) implements JobRequest {

		@Override
		public Class<Handler> getJobRequestHandler() {
			return Handler.class;
		}

	}

	/** Runs a task. */
	public static final class Handler implements JobRequestHandler<Request> {

		@Override
		public void run(Request request) {
			Recorder.current().runTask(request.data());
		}

	}

}
