package io.submarine.cluster.internal.member;

import java.nio.file.Path;
import java.time.Duration;

import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.server.replicated.TestCluster;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Verifies that members do not disappear from the directory when the quorum is lost.
 * Otherwise, running processes would be started a second time.
 */
@Tag("server")
class MemberDirectoryWithoutQuorumTests {

	@TempDir
	private Path root;

	private TestCluster cluster;

	private RoutedClusterClient inside;

	private FeedClusterMembers insider;

	private RoutedClusterClient outside;

	private FeedClusterMembers outsider;

	@BeforeEach
	void start() {
		this.cluster = new TestCluster(this.root, 3).start();
		this.inside = this.cluster.newClientIn(this.cluster.first());
		this.insider = this.cluster.newMembers(this.inside, this.cluster.first().address().toString());
		this.outside = this.cluster.newClient("outside");
		this.outsider = this.cluster.newMembers(this.outside, "outside");
		new Registrations(this.outside).joinInterpreter("python-1");
		assertThat(this.outsider.await("python-1", TestCluster.TIMEOUT)).isPresent();
		assertThat(this.insider.await("python-1", TestCluster.TIMEOUT)).isPresent();
	}

	@AfterEach
	void stop() {
		this.cluster.close();
	}

	@Test
	void directoryKeepsKnownMembersWithoutAQuorumAndReportsThatTheyMayBeStale() {
		this.cluster.servers().get(1).stop();
		this.cluster.servers().get(2).stop();
		awaitOld(this.inside, this.insider);
		awaitOld(this.outside, this.outsider);
		assertThatExceptionOfType(ReadFailedException.class)
			.isThrownBy(() -> this.outsider.await("python-2", Duration.ofMillis(100)))
			.withMessageContaining("The known members may be outdated")
			.withMessageContaining("The member may have joined");
		this.cluster.servers().get(1).start();
		Awaitility.await()
			.atMost(TestCluster.TIMEOUT)
			.until(() -> this.outside.view().status() == ClusterStatus.AVAILABLE);
		new Registrations(this.outside).joinInterpreter("python-2");
		assertThat(this.insider.await("python-2", TestCluster.TIMEOUT)).isPresent();
		assertThat(this.outsider.await("python-2", TestCluster.TIMEOUT)).isPresent();
	}

	private static void awaitOld(RoutedClusterClient client, FeedClusterMembers directory) {
		Awaitility.await().atMost(TestCluster.TIMEOUT).until(() -> client.view().status() != ClusterStatus.AVAILABLE);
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
