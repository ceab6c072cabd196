package io.submarine.cluster.internal.transport.raft;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

import com.alipay.sofa.jraft.error.ConnectionFailureException;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.CliRequests.GetLeaderRequest;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import io.submarine.cluster.internal.server.raft.RaftEnvironment;
import io.submarine.cluster.internal.transport.Loopback;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests that every Raft request receives a response, and that an unresponsive peer does
 * not block the sender.
 */
@Tag("server")
class PeerResponseTests {

	private static final PingRequest PING = PingRequest.newBuilder().setSendTimestamp(1).build();

	private final TwoPorts ports = new TwoPorts();

	@AfterEach
	void closeAll() {
		this.ports.close();
	}

	@Test
	void peerRespondsWithABusyErrorWhenItsExecutorIsFull() throws Exception {
		Executor full = (task) -> {
			throw new RejectedExecutionException("full");
		};
		this.ports.server
			.registerProcessor(new RecordingProcessor<>(AppendEntriesRequest.class, full, (context, request) -> {
			}));
		this.ports.server
			.registerProcessor(new RecordingProcessor<>(RequestVoteRequest.class, full, (context, request) -> {
			}));
		assertThat(append().getErrorResponse().getErrorCode()).isEqualTo(RaftError.EBUSY.getNumber());
		assertThat(vote().getErrorResponse().getErrorCode()).isEqualTo(RaftError.EBUSY.getNumber());
	}

	@Test
	void peerRespondsWithANotFoundErrorWhenNoRequestProcessorIsRegistered() throws Exception {
		assertThat(append().getErrorResponse().getErrorCode()).isEqualTo(RaftError.ENOENT.getNumber());
		assertThat(vote().getErrorResponse().getErrorCode()).isEqualTo(RaftError.ENOENT.getNumber());
	}

	@Test
	void peerRespondsWithAnInternalErrorWithoutDetailsWhenTheProcessorThrows() throws Exception {
		this.ports.process(RequestVoteRequest.class, (context, request) -> {
			throw new IllegalStateException("secret");
		});
		assertThat(vote().getErrorResponse()).returns(RaftError.EINTERNAL.getNumber(), ErrorResponse::getErrorCode)
			.satisfies((error) -> assertThat(error.getErrorMsg()).doesNotContain("secret"));
	}

	/**
	 * JRaft uses the election timeout as the request timeout, and the election timeout is
	 * shortened after a leader fails.
	 */
	@Test
	void voteRequestWaitsForAMinimumTimeEvenWhenTheElectionTimeoutIsShorter() {
		this.ports.process(RequestVoteRequest.class, (context, request) -> {
		});
		RpcClient client = this.ports.connected();
		long begin = System.nanoTime();
		assertThatExceptionOfType(ExecutionException.class).isThrownBy(() -> vote(client, 1));
		assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThan(Duration.ofMillis(800));
	}

	@Test
	void jraftCliRequestIsRejectedAsUnsupported() {
		this.ports.process(GetLeaderRequest.class, (context, request) -> context.sendResponse(request));
		RpcClient client = this.ports.connected();
		GetLeaderRequest request = GetLeaderRequest.newBuilder().setGroupId("lines").build();
		assertThatExceptionOfType(RemotingException.class)
			.isThrownBy(() -> client.invokeSync(this.ports.endpoint(), request, 100))
			.withMessageContaining("not supported by the cluster port");
	}

	@Test
	void pingIsAnsweredOverANewConnection() {
		RaftEnvironment.registerProcessors(this.ports.server, this.ports.executor, this.ports.executor);
		RpcClient client = this.ports.client();
		Loopback.soon().ignoreExceptions().until(() -> {
			ErrorResponse answer = (ErrorResponse) client.invokeSync(this.ports.endpoint(), PING, 1_000);
			return answer.getErrorCode() == 0;
		});
	}

	@Test
	void requestsToAnUnresponsivePeerFailFastExceptForTheFirst() throws Exception {
		try (ServerSocket mute = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
			Endpoint endpoint = new Endpoint("127.0.0.1", mute.getLocalPort());
			RpcClient client = this.ports.client();
			CompletableFuture<Object> first = CompletableFuture.supplyAsync(() -> ping(client, endpoint),
					Thread.ofPlatform()::start);
			mute.accept().setSoLinger(true, 0);
			long begin = System.nanoTime();
			for (int i = 0; i < 1_000; i++) {
				assertThat(ping(client, endpoint)).isInstanceOf(ConnectionFailureException.class);
			}
			long each = (System.nanoTime() - begin) / 1_000;
			assertThat(each).isLessThan(PeerLink.FIRST_ATTEMPT.toNanos() / 10);
			assertThat(first.get()).isInstanceOf(ConnectionFailureException.class);
		}
	}

	private AppendEntriesResponse append() throws Exception {
		RpcClient client = this.ports.connected();
		return (AppendEntriesResponse) this.ports.invoke(client, TwoPorts.entries(1, 10), 60_000).get();
	}

	private RequestVoteResponse vote() throws Exception {
		return vote(this.ports.connected(), 60_000);
	}

	private RequestVoteResponse vote(RpcClient client, int timeoutMillis) throws Exception {

		return (RequestVoteResponse) this.ports.invoke(client, TwoPorts.vote(), timeoutMillis).get();
	}

	/** Sends a ping and returns the response, or the exception if the ping fails. */
	private static Object ping(RpcClient client, Endpoint endpoint) {
		try {
			return client.invokeSync(endpoint, PING, 2_000);
		}
		catch (RemotingException ex) {
			return ex;
		}
		catch (InterruptedException ex) {
			throw new IllegalStateException(ex);
		}
	}

}
