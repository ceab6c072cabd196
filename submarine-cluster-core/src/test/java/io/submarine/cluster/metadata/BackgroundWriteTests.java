package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.store.MetadataTemplates;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static io.submarine.cluster.NotApplied.notApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyBoolean;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

/** Tests writes that are queued and committed in the background. */
class BackgroundWriteTests {

	private final StateMachineClient client = new StateMachineClient();

	private final ClusterMetadataTemplate metadata = MetadataTemplates.of(this.client);

	/**
	 * Replacing the earlier queued write would discard the expiry that the later write is
	 * supposed to keep.
	 */
	@Test
	void submitWithKeepExpiryDoesNotReplaceAnEarlierQueuedWrite() {
		ClusterClient recorded = mock(ClusterClient.class);
		given(recorded.enqueue(any(), any(), anyBoolean())).willReturn(CompletableFuture.completedFuture(1L));
		given(recorded.callbacks()).willReturn(Runnable::run);
		ClusterMetadataTemplate template = MetadataTemplates.of(recorded);
		template.submit("a", 1, WriteOptions.expireAfter(Duration.ofMinutes(1))).join();
		verify(recorded).enqueue(any(), any(), eq(true));
		template.submit("a", 2, WriteOptions.keepExpiry()).join();
		verify(recorded).enqueue(any(), any(), eq(false));
	}

	@AfterEach
	void stop() {
		this.client.stop();
	}

	@Test
	void submittedWriteIsCommittedAndCompletesWithItsRevision() {
		assertThat(this.metadata.submit("a", "x").join()).isEqualTo(1);
		assertThat(this.metadata.get("a", String.class)).contains("x");
		assertThat(this.metadata.submitDelete("a").join()).isEqualTo(2);
		assertThat(this.metadata.get("a", String.class)).isEmpty();
	}

	@Test
	void submitAttachesTheEntryToTheGivenLeaseAndFailsForAnUnknownLease() {
		long lease = this.metadata.leases().grant(Duration.ofSeconds(10));
		this.metadata.submit("a", "x", WriteOptions.lease(lease)).join();
		assertThat(this.metadata.getEntry("a", String.class).orElseThrow().leaseId()).isEqualTo(lease);
		assertThatExceptionOfType(CompletionException.class)
			.isThrownBy(this.metadata.submit("a", "x", WriteOptions.lease(99))::join)
			.satisfies((ex) -> notApplied(Reason.LEASE_NOT_FOUND).accept(ex.getCause()));
	}

	@Test
	void submitThrowsImmediatelyForAnInvalidKeyOrAWriteCondition() {
		assertThatNotApplied(Reason.INVALID_REQUEST).isThrownBy(() -> this.metadata.submit("_cluster/a", "x"));
		assertThatNotApplied(Reason.INVALID_REQUEST).isThrownBy(() -> this.metadata.submitDelete("//"));
		assertThatIllegalArgumentException().isThrownBy(() -> this.metadata.submit("a", "x", WriteOptions.ifAbsent()));
	}

	@Test
	void rejectedSubmitFailsItsFutureOutsideTheClientsInternalThread() {
		this.client.failNext(() -> new NotAppliedException(Reason.QUEUE_FULL, "full", null));
		String thread = this.metadata.submit("a", "x").handle((result, failure) -> {
			assertThat(failure).satisfies(notApplied(Reason.QUEUE_FULL));
			return Thread.currentThread().getName();
		}).join();
		assertThat(thread).isNotEqualTo(StateMachineClient.ENGINE);
	}

}
