package io.submarine.cluster.internal.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.transport.frame.FrameType;
import io.submarine.cluster.internal.transport.guard.PortLimits;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("server")
class TransportCallTests {

	/**
	 * The connect timeout is long because connecting can be slow on a busy machine, which
	 * would make the first calls fail.
	 */
	private final Loopback loopback = new Loopback(
			Loopback.settings(new LinkSettings(Duration.ofMinutes(1), LinkSettings.DEFAULT.silence())));

	@AfterEach
	void closeAll() {
		this.loopback.close();
	}

	@Test
	void callOnANewConnectionWaitsUntilTheConnectionIsEstablished() {
		Connection connection = this.loopback.connect(this.loopback.port(ScriptedService.answering()));
		Inbox inbox = new Inbox();
		connection.call(Loopback.request(7), inbox);
		Loopback.soon().until(() -> inbox.size() == 1);
		assertThat(inbox.replies).singleElement()
			.returns(7L, CallReply::getId)
			.returns(7L, (reply) -> reply.getStatus().getRevision());
	}

	@Test
	void requestsFromOneThreadArriveInOrder() {
		ScriptedService service = ScriptedService.answering();
		Connection connection = this.loopback.connect(this.loopback.port(service));
		Inbox inbox = new Inbox();
		for (long id = 0; id < 5_000; id++) {
			connection.call(Loopback.request(id), inbox);
		}
		Loopback.soon().until(() -> inbox.size() == 5_000);
		assertThat(inbox.failures).isEmpty();
		assertThat(service.requests).extracting(CallRequest::getId)
			.containsExactlyElementsOf(LongStream.range(0, 5_000).boxed().toList());
	}

	@Test
	void outOfOrderResponsesAreDeliveredToTheMatchingCallers() throws InterruptedException {
		List<Runnable> waiting = new ArrayList<>();
		ScriptedService backwards = new ScriptedService((request, receiver) -> {
			synchronized (waiting) {
				waiting.add(() -> receiver.onReply(ScriptedService.answer(request)));
				if (waiting.size() == 16) {
					for (int i = 15; i >= 0; i--) {
						waiting.get(i).run();
					}
					waiting.clear();
				}
			}
		});
		Connection connection = this.loopback.connect(this.loopback.port(backwards));
		List<Inbox> inboxes = new ArrayList<>();
		for (long id = 0; id < 1_600; id++) {
			Inbox inbox = new Inbox();
			inboxes.add(inbox);
			connection.call(Loopback.request(id), inbox);
		}
		Loopback.soon().until(() -> inboxes.stream().allMatch((inbox) -> inbox.size() == 1));
		for (int id = 0; id < 1_600; id++) {
			assertThat(inboxes.get(id).replies).singleElement().returns((long) id, CallReply::getId);
		}
	}

	@Test
	void queuedRequestsShareAWrite() throws InterruptedException {
		CountingWrites counting = new CountingWrites();
		ScriptedService service = ScriptedService.answering();
		ClusterPort port = this.loopback.port(service);
		Connection connection = this.loopback.connect(Loopback.address(port), counting.settings());
		Loopback.ask(connection);
		// Block the connection's thread until all calls are queued, so that batching does
		// not depend on the speed of the caller.
		CountDownLatch busy = new CountDownLatch(1);
		CompletableFuture<Void> called = new CompletableFuture<>();
		connection.call(Loopback.request(-1), new Inbox() {

			@Override
			public void onReply(CallReply reply) {
				busy.countDown();
				called.join();
			}

		});
		busy.await();
		counting.reset();
		Inbox inbox = new Inbox();
		try {
			for (long id = 0; id < 10_000; id++) {
				connection.call(Loopback.request(id), inbox);
			}
		}
		finally {
			called.complete(null);
		}
		Loopback.soon().until(() -> inbox.size() == 10_000);
		assertThat(inbox.failures).isEmpty();
		assertThat(counting.sent()).isBetween(1, 100);
	}

	@Test
	void singleRequestIsSentWithoutWaitingForABatch() {
		CountingWrites counting = new CountingWrites();
		ClusterPort port = this.loopback.port(ScriptedService.answering());
		Connection connection = this.loopback.connect(Loopback.address(port), counting.settings());
		Loopback.ask(connection);
		counting.reset();
		for (int i = 0; i < 10; i++) {
			Loopback.ask(connection);
		}
		assertThat(counting.sent()).isEqualTo(10);
	}

	@Test
	void requestBatchesAreLimitedInSize() {
		CountingWrites counting = new CountingWrites();
		ClusterPort port = this.loopback.port(ScriptedService.answering());
		Connection connection = this.loopback.connect(Loopback.address(port), counting.settings());
		Inbox inbox = new Inbox();
		for (long id = 0; id < 300; id++) {
			connection.call(large(id, 20_000), inbox);
		}
		Loopback.soon().until(() -> inbox.size() == 300);
		assertThat(inbox.failures).isEmpty();
		assertThat(counting.largestSent()).isBetween(20_000, 100_000);
	}

	@Test
	void requestsFailWithoutBeingSentWhenPendingBytesExceedTheLimit() {
		LinkSettings tight = new LinkSettings(LinkSettings.DEFAULT.connectTimeout(),
				LinkSettings.DEFAULT.reconnectInterval(), LinkSettings.DEFAULT.silence(), 100_000);
		ScriptedService service = ScriptedService.silent();
		Connection connection = this.loopback.connect(Loopback.address(this.loopback.port(service)),
				Loopback.settings(tight));
		Inbox inbox = new Inbox();
		for (long id = 0; id < 6; id++) {
			connection.call(large(id, 20_000), inbox);
		}
		assertThat(inbox.failures).hasSize(2).noneMatch((failure) -> failure.sent());
		assertThat(inbox.failures.get(0)).hasMessageContaining("100000 bytes");
		Loopback.soon().until(() -> service.requests.size() == 4);
	}

	@Test
	void serverStopsReadingWhileTheCallerDoesNotReadItsResponses() throws IOException {
		CallReply large = CallReply.newBuilder()
			.setRefusal(Refusal.newBuilder().setMessage("x".repeat(10_000)))
			.build();
		ScriptedService service = new ScriptedService((request, receiver) -> receiver.onReply(large));
		ClusterPort port = this.loopback.port(service);
		Connection other = this.loopback.connected(port);
		int count = 10_000;
		byte[] request = RawConnection.frameBytes(FrameType.CALL, 1, large(1, 200).toByteArray());
		try (RawConnection slow = new RawConnection(port).greet()) {
			CompletableFuture<Boolean> written = CompletableFuture.supplyAsync(() -> {
				try {
					return slow.write(Bytes.concat(Collections.nCopies(count, request).toArray(byte[][]::new)));
				}
				catch (IOException ex) {
					throw new UncheckedIOException(ex);
				}
			}, Thread.ofPlatform()::start);
			Loopback.soon().until(() -> service.requests.size() > PortLimits.REQUESTS_PER_CONNECTION);
			for (int i = 0; i < 20; i++) {
				Loopback.ask(other);
			}
			assertThat(service.requests.size()).isLessThan(count / 2);
			for (int i = 0; i < count; i++) {
				assertThat(slow.read(FrameType.RESPONSE)).hasSize(large.getSerializedSize());
			}
			assertThat(written).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(true);
		}
	}

	@Test
	void exceptionInAResponseCallbackDoesNotAffectLaterCalls() {
		Connection connection = this.loopback.connected(this.loopback.port(ScriptedService.answering()));
		AtomicInteger calls = new AtomicInteger();
		connection.call(Loopback.request(1), new Inbox() {
			@Override
			public void onReply(CallReply reply) {
				calls.incrementAndGet();
				throw new IllegalStateException("broken on purpose");
			}
		});
		Loopback.soon().until(() -> calls.get() == 1);
		Loopback.ask(connection);
	}

	@Test
	void callerReceivesOutcomeUnknownWhenTheServiceThrows() {
		ScriptedService broken = new ScriptedService((request, receiver) -> {
			if (request.getId() == 1) {
				throw new IllegalStateException("secret");
			}
			receiver.onReply(ScriptedService.answer(request));
		});
		Connection connection = this.loopback.connected(this.loopback.port(broken));
		Inbox inbox = new Inbox();
		connection.call(Loopback.request(1), inbox);
		Loopback.soon().until(() -> inbox.size() == 1);
		Refusal refusal = inbox.replies.get(0).getRefusal();
		assertThat(refusal.getCode()).isEqualTo(Refusal.Code.OUTCOME_UNKNOWN);
		assertThat(refusal.getMessage()).doesNotContain("secret");
		Loopback.ask(connection);
	}

	@Test
	void concurrentCallsEachReceiveExactlyOneResponse() throws InterruptedException {
		Connection connection = this.loopback.connected(this.loopback.port(ScriptedService.answering()));
		Inbox inbox = new Inbox();
		CountDownLatch begin = new CountDownLatch(1);
		List<Thread> threads = new ArrayList<>();
		for (int t = 0; t < 8; t++) {
			long first = t * 1_000L;
			Thread thread = new Thread(() -> {
				try {
					begin.await();
				}
				catch (InterruptedException ex) {
					return;
				}
				for (long id = first; id < first + 1_000; id++) {
					connection.call(Loopback.request(id), inbox);
				}
			});
			threads.add(thread);
			thread.start();
		}
		begin.countDown();
		for (Thread thread : threads) {
			thread.join();
		}
		Loopback.soon().until(() -> inbox.size() == 8_000);
		assertThat(inbox.replies).extracting(CallReply::getId).doesNotHaveDuplicates().hasSize(8_000);
	}

	private static CallRequest large(long id, int bytes) {
		return CallRequest.newBuilder()
			.setId(id)
			.setTimeoutMillis(10_000)
			.setCommand(Command.newBuilder().setPut(Put.newBuilder().setValue(ByteString.copyFrom(new byte[bytes]))))
			.build();
	}

}
