package io.submarine.cluster.internal.discovery;

import java.nio.file.Path;
import java.time.Duration;

import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Without a quorum the members must not appear to be gone: running processes would be
 * started a second time.
 */
@Tag("server")
class QuorumLostIsNotNoDataTests {

	@TempDir
	private Path root;

	private ThreeServers cluster;

	private RoutedClusterClient outside;

	private FeedClusterMembers outsider;

	@BeforeEach
	void start() {
		this.cluster = new ThreeServers(this.root);
		this.outside = this.cluster.newClient("outside");
		this.outsider = this.cluster.directory(this.outside, "outside");
		new Registrations(this.outside).joinInterpreter("python-1");
		assertThat(this.outsider.await("python-1", ThreeServers.TIMEOUT)).isPresent();
		assertThat(this.cluster.directory(0).await("python-1", ThreeServers.TIMEOUT)).isPresent();
	}

	@AfterEach
	void stop() {
		this.cluster.close();
	}

	@Test
	void directoriesKeepWhatIsKnownAndSayThatItIsOld() {
		this.cluster.servers().get(1).stop();
		this.cluster.servers().get(2).stop();
		awaitOld(this.cluster.client(0), this.cluster.directory(0));
		awaitOld(this.outside, this.outsider);
		assertThatExceptionOfType(ReadFailedException.class)
			.isThrownBy(() -> this.outsider.await("python-2", Duration.ofMillis(100)))
			.withMessageContaining("The known members may be outdated")
			.withMessageContaining("The member may have joined");
		this.cluster.servers().get(1).start();
		Awaitility.await()
			.atMost(ThreeServers.TIMEOUT)
			.until(() -> this.outside.view().status() == ClusterStatus.AVAILABLE);
		new Registrations(this.outside).joinInterpreter("python-2");
		assertThat(this.cluster.directory(0).await("python-2", ThreeServers.TIMEOUT)).isPresent();
		assertThat(this.outsider.await("python-2", ThreeServers.TIMEOUT)).isPresent();
	}

	private static void awaitOld(RoutedClusterClient client, FeedClusterMembers directory) {
		Awaitility.await().atMost(ThreeServers.TIMEOUT).until(() -> client.view().status() != ClusterStatus.AVAILABLE);
		assertThat(directory.list()).extracting(ClusterMember::id).containsExactly("python-1");
		assertThat(directory.find("python-1")).isPresent();
	}

	@Test
	void directoryThatWasNeverReadFailsInsteadOfBeingEmpty() {
		this.cluster.servers().forEach((server) -> server.stop());
		RoutedClusterClient late = this.cluster.newClient("late");
		FeedClusterMembers unread = new FeedClusterMembers(late, () -> null, Duration.ofSeconds(1),
				Duration.ofMillis(500));
		unread.start();
		try {
			assertThatExceptionOfType(ReadFailedException.class).isThrownBy(unread::list);
			assertThatExceptionOfType(ReadFailedException.class)
				.isThrownBy(() -> unread.await("python-1", Duration.ofMillis(100)))
				.withMessageContaining("The members could not be read")
				.withMessageContaining("The member may have joined");
		}
		finally {
			unread.stop();
		}
	}

}
