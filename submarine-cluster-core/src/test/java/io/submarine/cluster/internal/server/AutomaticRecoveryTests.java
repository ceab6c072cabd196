package io.submarine.cluster.internal.server;

import java.time.Duration;

import io.submarine.cluster.ClusterStatus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the recovery that needs no operator if {@code submarine.cluster.ephemeral} is
 * {@code true}, with real files and sockets. The simulations replace
 * {@link RuntimeVoterHost}, so they do not execute that recovery.
 */
@Tag("server")
@ExtendWith(OutputCaptureExtension.class)
class AutomaticRecoveryTests {

	/** A recovery waits until DNS has had enough time to list any new instance. */
	private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);

	@RegisterExtension
	private final ChangingCluster cluster = new ChangingCluster();

	@Test
	void survivorRecoversWithItsDataAfterTheMajorityHasLeftDns(CapturedOutput output) {
		this.cluster.ephemeral = true;
		this.cluster.startInstances("abc");
		this.cluster.awaitVoters("abc");
		long revisionBefore = this.cluster.put("before");
		assertThat(this.cluster.has('c', "before")).isTrue();
		long dataSetBefore = this.cluster.state('c').dataSet();

		this.cluster.wipe("ab");
		this.cluster.awaitWaiting('c', "An unresponsive instance may hold the latest data");
		this.cluster.unname("ab");
		ChangingCluster.eventually()
			.atMost(RECOVERY_TIMEOUT)
			.until(this.cluster.server('c')::view, (view) -> view.status() == ClusterStatus.AVAILABLE
					&& view.servers().equals(this.cluster.addresses("c")));

		assertThat(output).contains("has recovered the cluster without the previous voters");
		assertThat(this.cluster.has('c', "before")).isTrue();
		assertThat(this.cluster.put("after")).as("the revision, from which fencing tokens are derived")
			.isGreaterThan(revisionBefore);
		assertThat(this.cluster.state('c').dataSet()).isNotEqualTo(dataSetBefore);

		this.cluster.startInstances("de");
		this.cluster.awaitVoters("cde");
		assertThat(this.cluster.has('d', "before")).isTrue();
		assertThat(this.cluster.has('e', "after")).isTrue();
	}

}
