package io.submarine.cluster.internal.server.replicated;

import java.time.Duration;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.server.ApplyEffects;
import io.submarine.cluster.internal.server.Instrumentation;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine.Applied;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.util.StringUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

@ExtendWith(OutputCaptureExtension.class)
class ApplyListenerTests {

	private static final String SESSIONS_WARNING = "An account that holds far more than its share loses its oldest sessions.";

	private final StatusTracker status = mock();

	private final ApplyListener listener = new ApplyListener(this.status, mock(), mock(), mock(), mock(), mock(),
			new ApplyEffects(mock(), ClusterState::history, new Instrumentation()));

	@Test
	void eachQuotaWarnsAboutEvictionsAtMostEveryTenMinutes(CapturedOutput output) {
		when(this.status.hasCaughtUp()).thenReturn(true);
		evict(Quota.SESSIONS, Duration.ZERO);
		evict(Quota.SESSIONS, Duration.ofMinutes(10).minusMillis(1));
		assertThat(output).containsOnlyOnce(SESSIONS_WARNING).doesNotContain("evicted buckets");
		evict(Quota.RATE_LIMITS, Duration.ofMinutes(10).minusMillis(1));
		assertThat(output).containsOnlyOnce("evicted buckets");
		evict(Quota.SESSIONS, Duration.ofMinutes(10));
		assertThat(StringUtils.countOccurrencesOf(output.getAll(), SESSIONS_WARNING)).isEqualTo(2);
	}

	@Test
	void evictionsInAReplayedLogNeitherCauseNorSuppressAWarning(CapturedOutput output) {
		evict(Quota.SESSIONS, Duration.ZERO);
		assertThat(output).doesNotContain(SESSIONS_WARNING);
		when(this.status.hasCaughtUp()).thenReturn(true);
		evict(Quota.SESSIONS, Duration.ofSeconds(1));
		assertThat(output).containsOnlyOnce(SESSIONS_WARNING);
	}

	private void evict(Quota quota, Duration logTime) {
		ClusterState before = mock();
		ClusterState after = mock();
		when(after.evictions(quota)).thenReturn(1L);
		when(after.timeMillis()).thenReturn(logTime.toMillis());
		when(after.limits()).thenReturn(Limits.getDefaultInstance());
		this.listener.applied(before, new Applied(after, List.of(), List.of(), List.of()), 1);
	}

}
