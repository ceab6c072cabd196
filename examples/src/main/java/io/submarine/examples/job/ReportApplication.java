package io.submarine.examples.job;

import io.submarine.cluster.member.ClusterMembers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Shows a scheduled job that runs on only one instance of the application. If that
 * instance stops or crashes, another instance takes over the job.
 */
@SpringBootApplication
@EnableScheduling
public class ReportApplication {

	private static final Logger logger = LoggerFactory.getLogger(ReportApplication.class);

	private final ClusterMembers members;

	private final String sender;

	ReportApplication(ClusterMembers members, @Value("${report.sender:this instance}") String sender) {
		this.members = members;
		this.sender = sender;
	}

	// Without the scheduler attribute, this method would run on every instance.
	@Scheduled(cron = "${report.cron:*/5 * * * * *}", scheduler = "clusterScheduler")
	void report() {
		logger.info("Report from {}, instances running: {}", this.sender, this.members.list().size());
	}

	public static void main(String[] args) {
		SpringApplication.run(ReportApplication.class, args);
	}

}
