package io.submarine.sample.note;

import java.time.Duration;
import java.time.Instant;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Profile;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * A scheduled job that deletes notes that have been in the trash for longer than
 * {@code sample.trash.keep}. The job uses the cluster scheduler, so each run happens on
 * only one server.
 */
@Component
@Profile("!interpreter")
class TrashCleaner {

	private static final Logger log = LoggerFactory.getLogger(TrashCleaner.class);

	private final ObjectProvider<Cluster> clusters;

	private final Duration keep;

	TrashCleaner(ObjectProvider<Cluster> clusters, @Value("${sample.trash.keep}") Duration keep) {
		this.clusters = clusters;
		this.keep = keep;
	}

	@Scheduled(fixedDelayString = "${sample.trash.check-interval}", scheduler = "clusterScheduler")
	void deleteOldNotes() {
		Instant limit = Instant.now().minus(this.keep);
		for (Cluster cluster : this.clusters) {
			try {
				int deleted = new Notes(cluster.metadata()).folders().deleteTrashedBefore(limit);
				if (deleted > 0) {
					log.info("Deleted {} notes that were moved to the trash before {}", deleted, limit);
				}
			}
			catch (ClusterException ex) {
				log.info("Failed to delete old notes from the trash. The next scheduled run will try again. Cause: {}",
						ex.getMessage());
			}
		}
	}

}
