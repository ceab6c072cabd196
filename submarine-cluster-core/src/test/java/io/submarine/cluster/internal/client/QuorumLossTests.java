package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Query.Consistency;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.Reply;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.submarine.cluster.NotApplied.notApplied;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the client when the remaining servers report that at least half of the servers
 * are down. The timeouts of the calls are far longer than the test timeout, so only a
 * call that fails fast passes.
 */
@Timeout(value = 30, unit = TimeUnit.SECONDS)
class QuorumLossTests {

	private static final Duration LONG = Duration.ofMinutes(10);

	private ScriptedServers servers = new ScriptedServers(3);

	private RoutedClusterClient client = client(true);

	@AfterEach
	void stop() {
		this.client.close();
		this.servers.close();
	}

	private RoutedClusterClient client(boolean readsWithoutQuorum) {
		return new RoutedClusterClient(settings(Duration.ofMillis(50)).readsWithoutQuorum(readsWithoutQuorum).build(),
				this.servers, null);
	}

	private TestSettings settings(Duration statusInterval) {
		return TestSettings.of("flock", "m", this.servers.addresses()).statusInterval(statusInterval);
	}

	private void lonely(boolean lonely) {
		this.servers.addresses().forEach((address) -> this.servers.server(address).lonely = lonely);
	}

	private void loseQuorum() {
		this.client.start();
		Calls.put(this.client, "a");
		lonely(true);
		Awaitility.await().until(() -> this.client.view().status() != ClusterStatus.AVAILABLE);
		assertThat(Calls.failure(Calls.put(this.client, "early", LONG))).satisfies(notApplied(Reason.NO_QUORUM));
	}

	@Test
	void writeFailsFastAsNotApplied() {
		loseQuorum();
		Throwable failure = Calls.failure(Calls.put(this.client, "b", LONG));
		assertThat(failure).satisfies(notApplied(Reason.NO_QUORUM))
			.hasMessageContaining("put 'b' was not applied: server")
			.hasMessageContaining("at least half of the servers are down, overloaded or unreachable");
		assertThat(this.servers.state().revision()).isEqualTo(1);
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void clientLogsAWarningWithRecoveryAdvice(CapturedOutput output) {
		loseQuorum();
		Awaitility.await()
			.untilAsserted(() -> assertThat(output)
				.containsPattern("WARN .* is now READ_ONLY: .*; start the missing servers or check the network"));
	}

	@Test
	void writeWaitingForALeaderFailsOnceQuorumLossIsDetected() {
		this.client.start();
		Calls.put(this.client, "a");
		this.servers.elect(-1);
		Awaitility.await().until(() -> this.client.view().leader() == null);
		CompletableFuture<Reply> waiting = Calls.put(this.client, "b", LONG);
		assertThat(waiting).isNotDone();
		lonely(true);
		assertThat(Calls.failure(waiting)).satisfies(notApplied(Reason.NO_QUORUM));
	}

	@Test
	void linearizableReadFailsFastInsteadOfReturningAnEmptyResult() {
		loseQuorum();
		assertThat(Calls.failure(Calls.get(this.client, "a", Consistency.LINEARIZABLE, LONG)))
			.isInstanceOf(ReadFailedException.class)
			.hasMessageContaining("at least half of the servers");
	}

	@Test
	void localReadSucceedsAndTheClientReportsStaleness() {
		loseQuorum();
		QueryReply read = Calls.get(this.client, "a", Consistency.LOCAL, Calls.LIMIT).join();
		assertThat(read.getGet().getEntry().getKey()).isEqualTo("a");
		assertThat(read.getRevision()).isEqualTo(1);
		assertThat(this.client.view().status()).isEqualTo(ClusterStatus.READ_ONLY);
		assertThat(this.client.view().staleness()).isPositive();
	}

	@Test
	void localReadFailsWhenReadsWithoutQuorumAreDisabled() {
		this.client = client(false);
		loseQuorum();
		assertThat(this.client.view().status()).isEqualTo(ClusterStatus.UNAVAILABLE);
		assertThat(Calls.failure(Calls.get(this.client, "a", Consistency.LOCAL, LONG)))
			.isInstanceOf(ReadFailedException.class);
	}

	@Test
	void writeFailsFastWhenAllServersAreDown() {
		this.client.start();
		Calls.put(this.client, "a");
		this.servers.addresses().forEach((address) -> this.servers.server(address).kill());
		Awaitility.await().until(() -> this.client.view().status() == ClusterStatus.UNAVAILABLE);
		assertThat(Calls.failure(Calls.put(this.client, "b", LONG))).satisfies(notApplied(Reason.NO_QUORUM));
	}

	@Test
	void synchronousWriteFailsFastWhileAQueuedWriteWaitsForAQuorum() {
		loseQuorum();
		CompletableFuture<Long> submitted = this.client.enqueue("put 'b'",
				Operation.newBuilder()
					.setPut(Put.newBuilder().setKey("b").setValue(ByteString.copyFromUtf8("1")))
					.build(),
				true);
		assertThat(Calls.failure(Calls.put(this.client, "b", LONG))).satisfies(notApplied(Reason.NO_QUORUM));
		assertThat(submitted).isNotDone();
		lonely(false);
		assertThat(submitted.join()).isEqualTo(2);
	}

	/**
	 * The long status interval means that the client does not poll the servers for a
	 * while after it has detected the quorum loss.
	 */
	@Test
	void writeSucceedsImmediatelyAfterTheQuorumIsRestored() {
		this.client = new RoutedClusterClient(settings(Duration.ofSeconds(2)).build(), this.servers, null);
		loseQuorum();
		lonely(false);
		assertThat(Calls.put(this.client, "b", LONG).join().getRevision()).isEqualTo(2);
	}

	@Test
	void readSucceedsImmediatelyAfterTheQuorumIsRestored() {
		this.client = new RoutedClusterClient(settings(Duration.ofSeconds(2)).build(), this.servers, null);
		loseQuorum();
		lonely(false);
		assertThat(Calls.get(this.client, "a", Consistency.LINEARIZABLE, LONG).join().getGet().hasEntry()).isTrue();
	}

	@Test
	void writeSucceedsAsSoonAsTheLocalServerIsAvailableAgain() {
		this.client = new RoutedClusterClient(settings(Duration.ofSeconds(2)).build(), this.servers,
				this.servers.local(1));
		loseQuorum();
		lonely(false);
		assertThat(this.client.view().status()).isEqualTo(ClusterStatus.AVAILABLE);
		assertThat(Calls.put(this.client, "b", LONG).join().getRevision()).isEqualTo(2);
	}

	@Test
	void staleStatusResponseReportingQuorumLossDoesNotFailALaterWrite() {
		this.servers.close();
		this.servers = new ScriptedServers(1);
		this.client = client(true);
		loseQuorum();
		this.servers.script((server, request) -> request.hasStatus() ? Fault.ANSWER_HELD : Fault.NONE);
		Awaitility.await().until(() -> !this.servers.held.isEmpty());
		lonely(false);
		this.servers.script((server, request) -> Fault.NONE);
		CompletableFuture<Reply> change = Calls.put(this.client, "b", LONG);
		this.servers.held.forEach(Runnable::run);
		assertThat(change.join().getRevision()).isEqualTo(2);
	}

	/**
	 * A server that reports a quorum loss may be partitioned from a leader that this
	 * client can still reach.
	 */
	@Test
	void writeSucceedsOnAReachableLeaderAlthoughOtherServersReportQuorumLoss() {
		loseQuorum();
		this.servers.elect(1);
		this.servers.server(1).lonely = false;
		assertThat(Calls.put(this.client, "b", LONG).join().getRevision()).isEqualTo(2);
	}

	@Test
	void readsAndWritesResumeWhenTheQuorumIsRestored() {
		loseQuorum();
		lonely(false);
		Awaitility.await().until(() -> this.client.view().status() == ClusterStatus.AVAILABLE);
		Calls.put(this.client, "b");
		assertThat(Calls.get(this.client, "b").getGet().hasEntry()).isTrue();
	}

}
