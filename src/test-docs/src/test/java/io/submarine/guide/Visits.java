package io.submarine.guide;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.lock.ClusterLocked;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

// @formatter:off
@SpringBootApplication
@EnableScheduling
@RestController
public class Visits {

	private final Cluster cluster;

	Visits(Cluster cluster) {
		this.cluster = cluster;
	}

	@Scheduled(fixedDelay = 2000, scheduler = "clusterScheduler")
	void report() {
		System.out.println("Visits so far: " + visits());
	}

	@GetMapping("/")
	@ClusterLocked(name = "visits")
	long visit() {
		long next = visits() + 1;
		this.cluster.metadata().put("visits", next);
		return next;
	}

	private long visits() {
		return this.cluster.metadata().get("visits", Long.class).orElse(0L);
	}

	public static void main(String[] args) {
		SpringApplication.run(Visits.class, args);
	}

}
