package io.submarine.cluster.internal.integration.shedlock;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.testing.Instances;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;

@Tag("server")
@ExtendWith(OutputCaptureExtension.class)
class ClusterLockProviderAfterDataLossTests {

	@RegisterExtension
	final Instances instances = new Instances(ClusterLockProviderAutoConfiguration.class);

	@Test
	void taskIsSkippedWhileALostRunMayStillBeWithinLockAtLeastFor(CapturedOutput log) {
		Cluster cluster = this.instances.start().getBean(Cluster.class);
		// Only a takeover can write this entry.
		ClusterMetadataOperations metadata = mock(ClusterMetadataOperations.class, delegatesTo(cluster.metadata()));
		String loss = "{\"takeoverMillis\":%s,\"activeUntilMillis\":%s}".formatted(Instant.now().toEpochMilli(),
				Instant.now().minus(Duration.ofHours(2)).toEpochMilli());
		doReturn(Optional.of(loss.getBytes(StandardCharsets.UTF_8))).when(metadata)
			.get(Keys.POSSIBLE_DATA_LOSS, byte[].class);
		ClusterLockProvider provider = new ClusterLockProvider(cluster.locks(), metadata);
		assertThat(runs(provider, "daily", 23)).isFalse();
		assertThat(runs(provider, "daily", 23)).isFalse();
		assertThat(log).containsOnlyOnce("Task 'daily' is skipped until");
		assertThat(runs(provider, "hourly", 1)).isTrue();
		metadata.put(Keys.SHEDLOCK + "daily", Instant.now().minusSeconds(60).toEpochMilli());
		assertThat(runs(provider, "daily", 23)).as("after a run that is known to be the last").isTrue();
	}

	private static boolean runs(ClusterLockProvider provider, String task, int atLeastHours) {
		Optional<SimpleLock> lock = provider
			.lock(new LockConfiguration(Instant.now(), task, Duration.ofDays(1), Duration.ofHours(atLeastHours)));
		lock.ifPresent(SimpleLock::unlock);
		return lock.isPresent();
	}

}
