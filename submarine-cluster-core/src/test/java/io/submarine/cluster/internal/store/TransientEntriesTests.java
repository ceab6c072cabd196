package io.submarine.cluster.internal.store;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.protocol.TransactionResult;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

class TransientEntriesTests {

	private final SimulatedScheduler scheduler = new SimulatedScheduler();

	private final ClusterClient client = mock(ClusterClient.class);

	private final List<CompletableFuture<Reply>> sent = new ArrayList<>();

	private final TransientEntries entries = new TransientEntries(this.client, Duration.ofSeconds(5), 1_024);

	private Duration lastTimeout;

	private RuntimeException failure;

	@BeforeEach
	void connect() {
		given(this.client.scheduler()).willReturn(this.scheduler);
		given(this.client.services()).willReturn(Runnable::run);
		given(this.client.write(any(), any(), any())).willAnswer((call) -> {
			if (this.failure != null) {
				throw this.failure;
			}
			this.lastTimeout = call.getArgument(2);
			this.sent.add(new CompletableFuture<>());
			return this.sent.get(this.sent.size() - 1);
		});
	}

	@Test
	void eachQuotaHasASeparateLimitOnWritesInFlight() {
		commit(Quota.ANONYMOUS_SESSIONS, 100);
		assertThat(this.sent).hasSize(64);
		commit(Quota.SESSIONS, 1);
		assertThat(this.sent).hasSize(65);
	}

	@Test
	void queuedWriteFailsAfterWaitingForHalfItsTimeout() {
		List<CompletableFuture<TransactionResult>> writes = commit(Quota.SESSIONS, 66);
		this.scheduler.advance(Duration.ofSeconds(2));
		this.sent.get(0).complete(Reply.getDefaultInstance());
		assertThat(this.lastTimeout).hasSeconds(3);
		this.scheduler.advance(Duration.ofSeconds(1));
		assertThat(writes.get(64)).isNotDone();
		assertThatThrownBy(() -> writes.get(65).getNow(null)).hasCauseInstanceOf(NotAppliedException.class);
		this.sent.get(1).complete(Reply.getDefaultInstance());
		assertThat(this.sent).hasSize(65);
	}

	@Test
	void synchronousFailuresDrainALongQueueAndFreeAllInFlightSlots() {
		List<CompletableFuture<TransactionResult>> writes = commit(Quota.SESSIONS, 3_000);
		this.failure = new IllegalStateException("stopped");
		this.sent.forEach((write) -> write.completeExceptionally(this.failure));
		assertThat(writes).allMatch(CompletableFuture::isCompletedExceptionally);
		this.failure = null;
		commit(Quota.SESSIONS, 100);
		assertThat(this.sent).hasSize(128);
	}

	@Test
	void bytesInFlightAndWaitingBytesAreLimited() {
		Duration timeout = this.entries.operationTimeout();
		Transaction large = Transaction.newBuilder()
			.addSuccess(TransientEntries.put("key", ByteString.copyFrom(new byte[1 << 20]), Quota.ANONYMOUS_SESSIONS,
					timeout))
			.build();
		List<CompletableFuture<TransactionResult>> writes = Stream
			.generate(() -> this.entries.commit("write", Quota.ANONYMOUS_SESSIONS, large, timeout))
			.limit(12)
			.toList();
		assertThat(this.sent).hasSize(1);
		assertThat(writes).filteredOn(CompletableFuture::isCompletedExceptionally).hasSize(7);
		this.scheduler.advance(Duration.ofSeconds(3));
		commit(Quota.ANONYMOUS_SESSIONS, 100);
		this.sent.get(0).complete(Reply.getDefaultInstance());
		assertThat(this.sent).hasSize(1 + 64);
	}

	@Test
	void writeBacklogOfOneUserDoesNotStarveOtherUsers() {
		assertThat(commit(Quota.SESSIONS, 10_000).get(9_999)).isCompletedExceptionally();
		Duration timeout = this.entries.operationTimeout();
		Operation put = TransientEntries.put("key", ByteString.EMPTY, Quota.SESSIONS, timeout);
		CompletableFuture<TransactionResult> login = this.entries.commit("write", Quota.SESSIONS,
				Transaction.newBuilder().addSuccess(TransientEntries.charge(put, "alice", Duration.ZERO, 0)).build(),
				timeout);
		List.of(0, 1, 65).forEach((i) -> this.sent.get(i).complete(Reply.getDefaultInstance()));
		assertThat(login).isCompleted();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void floodOfLogoutsByOneUserDoesNotStarveAnotherUsersLogout(boolean keepSession) {
		for (int i = 0; i < 100; i++) {
			assertThat(logOut("mallory", i, keepSession)).isNotDone();
		}
		CompletableFuture<TransactionResult> logout = logOut("alice", 100, keepSession);
		List.of(0, 1, 65).forEach((i) -> this.sent.get(i).complete(Reply.getDefaultInstance()));
		assertThat(logout).isCompleted();
	}

	@Test
	void everyNamespaceIsEncodedAsADistinctValidKeySegment() {
		assertThat(Stream.of("", "a/b", "a%2Fb", "\n", "x".repeat(600)).map(TransientEntries::segment))
			.doesNotHaveDuplicates()
			.allMatch((segment) -> Keys.problem(segment) == null && !segment.contains("/"));
	}

	private CompletableFuture<TransactionResult> logOut(String user, int id, boolean keepSession) {
		Duration timeout = this.entries.operationTimeout();
		String key = Keys.HTTP_SESSIONS + "shop/" + id;
		Operation put = TransientEntries.put(key, ByteString.EMPTY, Quota.ANONYMOUS_SESSIONS, timeout);
		Transaction logout = Transaction.newBuilder()
			.addSuccess(keepSession ? put : TransientEntries.delete(key))
			.addSuccess(TransientEntries.delete(Keys.PRINCIPALS + "shop/" + user + "/" + id))
			.build();
		return this.entries.commit("logout", Quota.SESSIONS, logout, timeout);
	}

	private List<CompletableFuture<TransactionResult>> commit(Quota quota, int count) {
		return Stream
			.generate(() -> this.entries.commit("write", quota, Transaction.getDefaultInstance(),
					this.entries.operationTimeout()))
			.limit(count)
			.toList();
	}

}
