package io.submarine.tutorial.additions;

import java.io.IOException;

import org.springframework.scheduling.annotation.Scheduled;

/** Schedules the measured jobs on the cluster scheduler. */
public class LibraryJobs {

	private final RecordedWork work;

	LibraryJobs(RecordedWork work) {
		this.work = work;
	}

	@Scheduled(cron = RecordedWork.FREQUENT_CRON, scheduler = "clusterScheduler")
	void frequent() throws IOException {
		this.work.run(RecordedWork.FREQUENT);
	}

	@Scheduled(cron = RecordedWork.RARE_CRON, zone = "UTC", scheduler = "clusterScheduler")
	void rare() throws IOException {
		this.work.run(RecordedWork.RARE);
	}

}
