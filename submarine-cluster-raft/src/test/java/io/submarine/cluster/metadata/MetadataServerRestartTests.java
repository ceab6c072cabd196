package io.submarine.cluster.metadata;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.server.replicated.TestCluster;
import io.submarine.cluster.internal.store.MetadataTemplates;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests how the template behaves when a real server stops or restarts, and when entries
 * and leases expire.
 */
@Tag("server")
class MetadataServerRestartTests {

	@TempDir
	private Path directory;

	@Test
	void operationsFailInsteadOfReturningEmptyResultsWhenTheServerIsStopped() {
		try (TestCluster cluster = new TestCluster(this.directory, 1).start()) {
			ClusterMetadataTemplate metadata = MetadataTemplates.of(cluster.newClientIn(cluster.first()),
					new JsonMetadataSerializer(), Duration.ofMillis(300));
			MetadataEntry<String> stored = firstPut(metadata);
			cluster.first().stop();
			assertThatExceptionOfType(ReadFailedException.class)
				.isThrownBy(() -> metadata.get("a", String.class, ReadOptions.local()));
			assertThatExceptionOfType(ReadFailedException.class).isThrownBy(() -> metadata.get("a", String.class));
			assertThatExceptionOfType(ReadFailedException.class).isThrownBy(() -> metadata.list("", String.class));
			assertThatExceptionOfType(NotAppliedException.class).isThrownBy(() -> metadata.put("a", "y"));
			assertThat(stored.version()).isEqualTo(1);
		}
	}

	@Test
	void watchesEntriesAndLeasesSurviveAServerRestart() {
		try (TestCluster cluster = new TestCluster(this.directory, 1).start()) {
			ClusterMetadataTemplate metadata = MetadataTemplates.of(cluster.newClientIn(cluster.first()))
				.withTimeout(Duration.ofSeconds(60));
			List<MetadataChange<String>> seen = new CopyOnWriteArrayList<>();
			MetadataEntry<String> stored = firstPut(metadata);
			long lease = metadata.leases().grant(Duration.ofMinutes(5));
			try (Watch watch = metadata.watch("", String.class, seen::add, WatchOptions.fromNow())) {
				cluster.first().stop();
				cluster.first().start();
				assertThat(metadata.getEntry("a", String.class)).contains(stored);
				MetadataEntry<String> after = metadata.put("b", "y", WriteOptions.lease(lease));
				await().until(() -> seen.size() == 1);
				assertThat(seen.get(0).entry()).isEqualTo(after);
				assertThat(watch.revision()).isGreaterThanOrEqualTo(stored.modRevision());
			}
		}
	}

	@Test
	void unrenewedLeaseExpiresButAnAutomaticallyRenewedLeaseDoesNot() {
		try (TestCluster cluster = new TestCluster(this.directory, 1).start()) {
			ClusterMetadataTemplate metadata = MetadataTemplates.of(cluster.newClient("test"))
				.withTimeout(Duration.ofSeconds(60));
			firstPut(metadata);
			List<MetadataChange<String>> seen = new CopyOnWriteArrayList<>();
			try (Watch watch = metadata.watch("", String.class, seen::add, WatchOptions.fromNow());
					ClusterLease held = metadata.leases().hold(Duration.ofSeconds(3))) {
				long left = metadata.leases().grant(Duration.ofSeconds(3));
				metadata.put("held", "x", WriteOptions.lease(held.id()));
				metadata.put("left", "x", WriteOptions.lease(left));
				await().atMost(Duration.ofSeconds(60)).until(() -> seen.size() == 3);
				assertThat(seen.get(2).key()).isEqualTo("left");
				assertThat(seen.get(2).value()).isEmpty();
				assertThat(held.isHeld()).isTrue();
				assertThat(metadata.get("held", String.class)).isPresent();
				assertThat(watch.revision()).isPositive();
			}
		}
	}

	@Test
	void timeToLiveOfAnEntryStillAppliesAfterAServerRestart() {
		try (TestCluster cluster = new TestCluster(this.directory, 1).start()) {
			ClusterMetadataTemplate metadata = MetadataTemplates.of(cluster.newClientIn(cluster.first()))
				.withTimeout(Duration.ofSeconds(60));
			firstPut(metadata);
			metadata.put("code", 4711, WriteOptions.expireAfter(Duration.ofSeconds(1)));
			metadata.put("other", 4711, WriteOptions.expireAfter(Duration.ofHours(1)));
			cluster.first().stop();
			cluster.first().start();
			assertThat(metadata.get("other", Integer.class)).contains(4711);
			await().atMost(Duration.ofSeconds(60)).until(() -> metadata.get("code", Integer.class).isEmpty());
			assertThat(metadata.get("other", Integer.class)).contains(4711);
			assertThat(metadata.get("a", String.class)).contains("x");
		}
	}

	private static MetadataEntry<String> firstPut(ClusterMetadataTemplate metadata) {
		return metadata.withTimeout(Duration.ofSeconds(60)).put("a", "x", WriteOptions.ifAbsent());
	}

}
