package io.submarine.cluster.integration.faults;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.ListeningServerMain;
import io.submarine.cluster.integration.processes.LongFormOnly;
import io.submarine.cluster.integration.processes.OwnedProcess;
import io.submarine.cluster.integration.processes.WitnessMain;
import io.submarine.cluster.metadata.MetadataEntry;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests restarting the cluster after all servers have lost their data, with and without a
 * backup.
 */
@LongFormOnly
class AllDataLostTests extends ClusterUnderLoad {

	@Test
	void backupTakenUnderLoadIsConsistentAndIsRestoredOnlyAtTheFirstStartup() throws Exception {
		Workload old = this.load;
		long acknowledged = old.history().acknowledged();
		assertThat(this.cluster.ask(this.cluster.follower(), "backup")).endsWith(" bytes");
		discardCluster();
		Path backup = this.cluster.dataDirectory(0).resolveSibling("backup");
		byte[] whole = Files.readAllBytes(backup);
		Files.write(backup, Arrays.copyOf(whole, whole.length - 1));
		this.cluster.launch(0);
		awaitCrash(0, "its start");
		assertThat(this.cluster.log(0)).contains(backup + " is corrupt");

		Files.write(backup, whole);
		this.cluster.launch(0, 1, 2);
		startLoad();
		finishChange(0, 1, 2);
		// Each revision incremented the version of one key, so the versions must add up
		// to the number of revisions in the backup.
		List<MetadataEntry<String>> entries = this.client.list(old.prefix(), String.class).entries();
		long versions = entries.stream().mapToLong(MetadataEntry::version).sum();
		long last = entries.stream().mapToLong(MetadataEntry::createRevision).min().orElseThrow() + versions - 1;
		assertThat(versions).isGreaterThanOrEqualTo(acknowledged);
		assertThat(this.cluster.log(0)).containsPattern("Restoring cluster .* \\(revision " + last + "\\)\\R");

		this.cluster.wipe(0);
		this.cluster.launch(0, 1, 2);
		finishChange(0, 1, 2);
		assertThat(logs()).containsOnlyOnce("Restoring cluster");
	}

	@Test
	void runningAndPausedClientsAreNotifiedOfLostLeasesLocksAndEvents() throws Exception {
		Map<String, OwnedProcess> witnesses = Stream.of("running", "paused")
			.collect(Collectors.toMap((name) -> name,
					(name) -> this.cluster.startClient(WitnessMain.class, name, name)));
		witnesses.keySet().forEach((name) -> awaitPrinted(name, "witness ready"));
		long oldLease = this.client.list("lease/", Long.class)
			.entries()
			.stream()
			.mapToLong(MetadataEntry::value)
			.max()
			.orElseThrow();
		witnesses.get("paused").pause();
		discardCluster();
		this.cluster.launch(0, 1, 2);
		startLoad();
		finishChange(0, 1, 2);
		// Lease IDs are not reused, so an old client cannot accidentally renew another
		// client's lease.
		assertThat(this.client.leases().grant(Duration.ofSeconds(8))).isGreaterThan(oldLease + 1_000);
		witnesses.get("paused").resume();
		witnesses.forEach((name, witness) -> {
			awaitPrinted(name, "lease lost", "gap in the watch", ListeningServerMain.GAP);
			await(name + " is a member again").atMost(ClusterProcesses.LIMIT)
				.until(() -> this.client.get("_cluster/interpreters/" + name, Object.class).isPresent());
			witness.send("new data");
			awaitPrinted(name, "watched new data", "received ", "lock lost");
		});

	}

	private void awaitPrinted(String name, String... texts) {
		await().atMost(ClusterProcesses.LIMIT)
			.untilAsserted(() -> assertThat(this.cluster.clientLog(name)).content().contains(texts));
	}

}
