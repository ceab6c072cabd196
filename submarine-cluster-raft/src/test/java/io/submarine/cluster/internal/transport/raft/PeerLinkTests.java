package io.submarine.cluster.internal.transport.raft;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

import com.alipay.sofa.jraft.error.ConnectionFailureException;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.security.SharedSecret;
import io.submarine.cluster.internal.transport.Loopback;
import io.submarine.cluster.internal.transport.guard.PortLimits;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Requests of one Raft node to another: order, flow control, timeouts and losses. */
@Tag("server")
class PeerLinkTests {

	private final TwoPorts ports = new TwoPorts();

	@AfterEach
	void closeAll() {
		this.ports.close();
	}

	@Test
	void appendEntriesRequestsArriveInOrderRegardlessOfSize() throws Exception {
		RecordingProcessor<AppendEntriesRequest> processor = this.ports.process(AppendEntriesRequest.class,
				(context, request) -> context.sendResponse(TwoPorts.appended(request)));
		RpcClient client = this.ports.connected();
		List<CompletableFuture<Object>> answers = new ArrayList<>();
		for (int i = 0; i < 2_000; i++) {
			answers.add(this.ports.invoke(client, TwoPorts.entries(i, (i % 64 == 0) ? 200_000 : 10), 60_000));
			if (i % 64 == 63) {
				awaitAll(answers);
			}
		}
		awaitAll(answers);
		assertThat(processor.requests).extracting(AppendEntriesRequest::getPrevLogIndex)
			.containsExactlyElementsOf(LongStream.range(0, 2_000).boxed().toList());
		assertThat(answers).extracting((answer) -> ((AppendEntriesResponse) answer.join()).getLastLogIndex())
			.containsExactlyElementsOf(LongStream.range(0, 2_000).boxed().toList());
	}

	@Test
	void quorumRoundTripTimeIsSetByTheSlowestServerOfTheFastestMajority() {
		long silent = Long.MAX_VALUE;
		assertThat(RaftTransport.quorumRoundTripNanos(LongStream.of(9, 1))).isEqualTo(1);
		assertThat(RaftTransport.quorumRoundTripNanos(LongStream.of(9, 1, 5))).isEqualTo(5);
		assertThat(RaftTransport.quorumRoundTripNanos(LongStream.of(9, 1, silent, 5))).isEqualTo(5);
		assertThat(RaftTransport.quorumRoundTripNanos(LongStream.of(silent, 1, silent, silent))).isZero();
		assertThat(RaftTransport.quorumRoundTripNanos(LongStream.empty())).isZero();
	}

	@Test
	void heartbeatsAndVotesPassLogEntriesThatTheFollowerDoesNotRead() throws Exception {
		LinkedBlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>();
		this.ports.process(AppendEntriesRequest.class, (context, request) -> {
			Runnable respond = () -> context.sendResponse(TwoPorts.appended(request));
			if (request.hasData()) {
				waiting.add(respond);
			}
			else {
				respond.run();
			}
		});
		RpcClient client = this.ports.connected();
		List<CompletableFuture<Object>> answers = new ArrayList<>();
		int count = 2 * PortLimits.REQUESTS_PER_CONNECTION;
		for (int i = 0; i < count; i++) {
			answers.add(this.ports.invoke(client, TwoPorts.entries(i, 4_000), 60_000));
		}
		Loopback.soon().until(() -> waiting.size() >= PortLimits.REQUESTS_PER_CONNECTION);
		for (Message request : List.of(TwoPorts.entries(0, 0).toBuilder().clearData().build(), TwoPorts.vote())) {
			assertThat(this.ports.invoke(client, request, 60_000)).succeedsWithin(Duration.ofMinutes(1));
		}
		assertThat(waiting.size()).as("the log entries that the follower has read").isLessThan(count * 3 / 4);
		for (int i = 0; i < count; i++) {
			waiting.poll(60, TimeUnit.SECONDS).run();
		}
		awaitAll(answers);
	}

	@Test
	void requestWithoutAResponseTimesOut() {
		this.ports.process(AppendEntriesRequest.class, (context, request) -> {
		});
		this.ports.process(RequestVoteRequest.class, (context, request) -> {
		});
		RpcClient client = this.ports.connected();
		TwoPorts.assertFails(this.ports.invoke(client, TwoPorts.entries(1, 10), 100), InvokeTimeoutException.class);
		TwoPorts.assertFails(this.ports.invoke(client, TwoPorts.vote(), 100), InvokeTimeoutException.class);
	}

	@Test
	void lostConnectionFailsPendingRequests() {
		RecordingProcessor<AppendEntriesRequest> silent = this.ports.process(AppendEntriesRequest.class,
				(context, request) -> {
				});
		RpcClient client = this.ports.connected();
		CompletableFuture<Object> answer = this.ports.invoke(client, TwoPorts.entries(1, 10), 60_000);
		Loopback.soon().until(() -> silent.requests.size() == 1);
		Endpoint endpoint = this.ports.endpoint();
		this.ports.asked.close();
		TwoPorts.assertFails(answer, ConnectionFailureException.class);
		Loopback.soon().until(() -> !client.checkConnection(endpoint));
		TwoPorts.assertFails(TwoPorts.invokeAt(client, endpoint, TwoPorts.entries(2, 10), 60_000),
				ConnectionFailureException.class);
	}

	@Test
	void pausedPeerIsNotTreatedAsStoppedWhenTheHandshakeTimesOut() throws IOException {
		EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
		try (Loopback loopback = new Loopback()) {
			loopback.atEnd(() -> loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly());
			PeerLink link;
			try (ServerSocket paused = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
				paused.setSoTimeout(30_000);
				link = new PeerLink(new ServerAddress("127.0.0.1", paused.getLocalPort()), loops.next(),
						Loopback.settings(new SharedSecret(() -> List.of("any secret"))),
						new Identity("cluster", "a:1", true), () -> {
						}, (wasUp) -> {
						}, (entry) -> false);
				loopback.atEnd(link::close);
				try (Socket timedOut = paused.accept(); Socket next = paused.accept()) {
					assertThat(link.isAbsent()).as("after %s, during %s", timedOut, next).isFalse();
				}
			}
			Loopback.soon().until(link::isAbsent);
		}
	}

	@Test
	void clientReconnectsAfterThePeerClosesTheConnection() {
		RecordingProcessor<AppendEntriesRequest> silent = this.ports.process(AppendEntriesRequest.class,
				(context, request) -> {
				});
		RpcClient client = this.ports.connected();
		CompletableFuture<Object> answer = this.ports.invoke(client, TwoPorts.entries(1, 10), 60_000);
		Loopback.soon().until(() -> silent.requests.size() == 1);
		this.ports.replaceConnection();
		TwoPorts.assertFails(answer, ConnectionFailureException.class);
		Loopback.soon().until(() -> client.checkConnection(this.ports.endpoint()));
	}

	@Test
	void stoppedClientDoesNotConnect() {
		RpcClient client = this.ports.connected();
		client.shutdown();
		assertThat(client.checkConnection(this.ports.endpoint(), true)).isFalse();
		TwoPorts.assertFails(this.ports.invoke(client, TwoPorts.vote(), 1_000), ConnectionFailureException.class);
		Loopback.soon().until(() -> this.ports.asked.stats().connections() == 0);
	}

	@Test
	void connectionIsClosedWhenTheServerIsRemovedFromThePeerList() {
		RpcClient client = this.ports.connected();
		this.ports.transport.keepConnected(List.of());
		Loopback.soon().until(() -> this.ports.asked.stats().connections() == 0);
		assertThat(client.checkConnection(this.ports.endpoint())).isFalse();
	}

	private static void awaitAll(List<CompletableFuture<Object>> answers) throws Exception {
		CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new)).get(60, TimeUnit.SECONDS);
	}

}
