package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.LeaseHolderMain;
import io.submarine.cluster.integration.processes.SharedCluster;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.cluster.metadata.WriteOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests a client whose system clock is five hours ahead. Without libfaketime, the test is
 * skipped locally but fails in CI.
 */
@EnabledIf(value = "libraryIsThereOrMustBe", disabledReason = "needs libfaketime, of Debian's package faketime")
@ExtendWith(SharedCluster.class)
class ClockWrongTests {

	private static final String KEY = "lease-of-a-wrong-clock";

	private static final Duration LIMIT = Duration.ofSeconds(60);

	private static final long HOURS = Duration.ofHours(5).toMillis();

	private final ClusterProcesses cluster;

	ClockWrongTests(ClusterProcesses cluster) {
		this.cluster = cluster;
	}

	static boolean libraryIsThereOrMustBe() throws IOException {
		return library().isPresent() || "true".equals(System.getenv("CI"));
	}

	/**
	 * Returns the command prefix that shifts the system clock of a process by the given
	 * offset.
	 */
	static List<String> withClock(String offset) throws IOException {
		return List.of("env", "LD_PRELOAD=" + library().orElseThrow(), "FAKETIME=" + offset,
				"FAKETIME_DONT_FAKE_MONOTONIC=1", "FAKETIME_FORCE_MONOTONIC_FIX=0");
	}

	private static Optional<Path> library() throws IOException {
		Path libraries = Path.of("/usr/lib");
		if (!Files.isDirectory(libraries)) {
			return Optional.empty();
		}
		try (Stream<Path> architectures = Files.list(libraries)) {
			return architectures.map((folder) -> folder.resolve("faketime/libfaketime.so.1"))
				.filter(Files::isRegularFile)
				.findFirst();
		}
	}

	@Test
	void clientWithASkewedClockKeepsItsLeaseWhileAnUnrenewedLeaseExpires() throws IOException {
		ClusterMetadataTemplate client = this.cluster.client("client");
		this.cluster.startClient(withClock("+5h"), LeaseHolderMain.class, "wrong-clock", KEY);
		await("the entry").atMost(LIMIT).until(() -> leaseOf(client, KEY) != 0);
		assertThat(clockOfHolder() - System.currentTimeMillis()).isBetween(HOURS - 600_000, HOURS + 600_000);
		long lease = leaseOf(client, KEY);
		// Wait for an unrenewed lease with twice the TTL to expire. That proves that the
		// client's lease must have been renewed.
		long unkept = client.leases().grant(LeaseHolderMain.TTL.multipliedBy(2));
		client.put("unkept", "x", WriteOptions.lease(unkept));
		await("the end of the other lease").atMost(LIMIT).until(() -> leaseOf(client, "unkept") == 0);
		assertThat(leaseOf(client, KEY)).isEqualTo(lease);
	}

	private static long leaseOf(ClusterMetadataTemplate client, String key) {
		return client.getEntry(key, Object.class).map(MetadataEntry::leaseId).orElse(0L);
	}

	private long clockOfHolder() throws IOException {
		return Files.readAllLines(this.cluster.clientLog("wrong-clock"))
			.stream()
			.filter((line) -> line.startsWith(LeaseHolderMain.CLOCK))
			.map((line) -> Long.parseLong(line.substring(LeaseHolderMain.CLOCK.length())))
			.findFirst()
			.orElseThrow();
	}

}
