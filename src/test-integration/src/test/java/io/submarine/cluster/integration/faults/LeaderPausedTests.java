package io.submarine.cluster.integration.faults;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.SharedCluster;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Get;
import io.submarine.cluster.internal.protocol.KeepAlive;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Pauses the leader for longer than any leader lease could last, as on a suspended
 * machine. When the old leader resumes, it does not know that it has been replaced.
 */
@ExtendWith(SharedCluster.class)
class LeaderPausedTests {

	private static final int TIMES = FaultForm.choose(1, 5);

	private static final int CALLS = 300;

	private static final int CALLS_WAITING = 20;

	private static final String KEY = "paused";

	private final ClusterProcesses cluster;

	LeaderPausedTests(ClusterProcesses cluster) {
		this.cluster = cluster;
	}

	@Test
	void resumedOldLeaderDoesNotServeStaleReads() {
		ClusterMetadataTemplate client = this.cluster.client("client");
		client.put(KEY, "before");
		int paused = this.cluster.leader();
		this.cluster.process(paused).pause();
		this.cluster.leaderBut(paused);
		long version = client.put(KEY, "after").version();
		List<CompletableFuture<CallReply>> answers = askForKey(paused);
		this.cluster.process(paused).resume();
		for (CompletableFuture<CallReply> answer : answers) {
			CallReply reply = answer.join();
			assertThat(reply.hasRefusal() || reply.getQuery().getGet().getEntry().getVersion() >= version)
				.as("%s", reply)
				.isTrue();
		}
		this.cluster.awaitCaughtUp(paused);
	}

	@Test
	void readsAndWritesStayLinearizableWhenTheLeaderIsPausedAndResumed() throws InterruptedException {
		ClusterMetadataTemplate client = this.cluster.client("client");
		Workload load = new Workload().start(client, 4, 2).start(this.cluster.client("other"), 2, 2);
		for (int time = 0; time < TIMES; time++) {
			load.awaitProgress(CALLS);
			int paused = this.cluster.leader();
			this.cluster.process(paused).pause();
			this.cluster.leaderBut(paused);
			load.awaitProgress(CALLS);
			this.cluster.process(paused).resume();
			load.awaitProgress(CALLS);
			this.cluster.awaitCaughtUp(paused);
		}
		load.endAndCheck(client);
	}

	/**
	 * The old leader must not renew a lease that the new leader may already have expired.
	 * The request is marked as relayed by a server, because the old leader would forward
	 * a client's request to the new leader.
	 */
	@Test
	void resumedOldLeaderRejectsLeaseRenewals() {
		ClusterMetadataTemplate client = this.cluster.client("client");
		long lease = client.leases().grant(Duration.ofMinutes(5));
		int paused = this.cluster.leader();
		this.cluster.process(paused).pause();
		this.cluster.leaderBut(paused);
		List<CompletableFuture<CallReply>> answers = ask(paused,
				(request) -> request.setKeepAlive(KeepAlive.newBuilder().addLeaseIds(lease).setRelayed(true)));
		this.cluster.process(paused).resume();
		assertThat(answers).allSatisfy((answer) -> assertThat(answer.join().hasRefusal()).isTrue());
		this.cluster.awaitCaughtUp(paused);
	}

	private List<CompletableFuture<CallReply>> askForKey(int server) {
		return ask(server, (request) -> request.setQuery(Query.newBuilder().setGet(Get.newBuilder().setKey(KEY))));
	}

	/**
	 * Sends requests that wait in the paused server's socket buffers until the server
	 * resumes.
	 */
	private List<CompletableFuture<CallReply>> ask(int server, UnaryOperator<CallRequest.Builder> what) {
		return IntStream.range(0, CALLS_WAITING)
			.mapToObj((number) -> this.cluster.probe(server)
				.send(what.apply(CallRequest.newBuilder().setId(number + 1L).setTimeoutMillis(10_000)).build()))
			.toList();
	}

}
