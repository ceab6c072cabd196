package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.RequestId;
import io.submarine.cluster.internal.client.lease.LeaseKeeper;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Query.Consistency;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.support.concurrent.BackOff;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.submarine.cluster.NotApplied.notApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

class ClientShutdownTests {

	private static final AtomicInteger CLUSTERS = new AtomicInteger();

	/** Differs for each test, because a callback after shutdown leaves an idle thread. */
	private final String cluster = "flock-%s-of-stops".formatted(CLUSTERS.incrementAndGet());

	private final ScriptedServers servers = new ScriptedServers(3);

	private final RoutedClusterClient client = new RoutedClusterClient(
			ClientSettings.of(this.cluster, "m", this.servers.addresses()), this.servers, null);

	@AfterEach
	void stop() {
		this.client.close();
		this.servers.close();
	}

	private List<String> threads() {
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.map(Thread::getName)
			.filter((name) -> name.contains(this.cluster))
			.toList();
	}

	@Test
	void stoppingTheClientClosesItsSessionThreadsAndConnections() {
		this.client.start();
		Calls.put(this.client, "a");
		this.client.callbacks().execute(() -> {
		});
		assertThat(threads()).isNotEmpty().hasSizeLessThanOrEqualTo(2);
		assertThat(this.client.isRunning()).isTrue();
		this.client.stop();
		assertThat(this.servers.applied()).last().matches(Command::hasSessionClose);
		assertThat(this.servers.state().leaseIds()).isEmpty();
		assertThat(this.servers.connected()).isEmpty();
		Awaitility.await().untilAsserted(() -> assertThat(threads()).isEmpty());
		assertThat(this.client.isRunning()).isFalse();
		assertThat(this.client.view().status()).isEqualTo(ClusterStatus.STOPPED);
	}

	@Test
	void schedulingAWatchToResumeAfterARestartDoesNotBlockDuringShutdown() {
		this.client.start();
		AtomicBoolean waits = new AtomicBoolean();
		StreamCall feed = this.client.feed(FeedRequest.newBuilder().setFromRevision(1).build(), new StreamReceiver<>() {

			@Override
			public void onNext(FeedChunk part) {
			}

			@Override
			public void onEnd() {
			}

			@Override
			public void onFailure(LinkException failure) {
				ClientShutdownTests.this.client.watchers()
					.execute(() -> waits.set(ClientShutdownTests.this.client.atStart("watch",
							() -> CompletableFuture.completedFuture(null))));
			}

		});
		feed.request(1);
		this.client.stop();
		// Read the flag immediately, because a call that was blocked until the end of the
		// shutdown would set it a moment later.
		boolean answered = waits.get();
		assertThat(answered).isTrue();
	}

	private static LeaseKeeper keeper(long lease, List<Long> stopped) {
		Loop loop = new SimulatedScheduler().newLoop("stands still");
		return new LeaseKeeper(lease, loop.clock().now(), new LeaseKeeper.Policy(Calls.LIMIT, Calls.LIMIT, true), loop,
				(timeout, held) -> new CompletableFuture<>(),
				(loss) -> stopped.add((loss == LeaseKeeper.Loss.STOPPED) ? lease : 0));
	}

	@Test
	void leasesThatAreHeldAreRevokedBeforeTheSessionIsClosed() {
		this.client.start();
		Command grant = Command.newBuilder().setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(60_000)).build();
		List<Long> leases = Stream.generate(() -> this.client.write("grant", grant, Calls.LIMIT).join())
			.limit(3)
			.map((reply) -> reply.getLease().getId())
			.toList();
		List<Long> stopped = new CopyOnWriteArrayList<>();
		List<LeaseKeeper> keepers = leases.stream().map((lease) -> keeper(lease, stopped)).toList();
		assertThat(keepers).allMatch((keeper) -> keeper.revokeAtStop(this.client.heldLeases()));
		keepers.get(0).close();
		this.client.stop();
		assertThat(stopped).containsExactlyInAnyOrderElementsOf(leases.subList(1, 3));
		assertThat(this.servers.state().leaseIds()).containsExactly(leases.get(0));
		assertThat(this.servers.applied()).last().matches(Command::hasSessionClose);
		assertThat(keeper(leases.get(0), stopped).revokeAtStop(this.client.heldLeases())).isFalse();
	}

	@Test
	void clientThatWroteNothingHasNoSessionToClose() {
		this.client.start();
		Calls.get(this.client, "a");
		this.client.stop();
		assertThat(this.servers.applied()).isEmpty();
	}

	@Test
	void restartedClientOpensANewSession() {
		for (int i = 1; i <= 3; i++) {
			this.client.start();
			this.client.start();
			assertThat(Calls.put(this.client, "a").getPut().getVersion()).isEqualTo(i);
			this.client.stop();
			this.client.stop();
		}
		assertThat(this.servers.applied().stream().filter(Command::hasSessionOpen)).hasSize(3);
	}

	@Test
	void shutdownFailsPendingCallsPromptlyAndReportsSentWritesAsOutcomeUnknown() {
		this.client.start();
		Calls.put(this.client, "a");
		this.servers.script((server, request) -> request.hasStatus() ? Fault.NONE : Fault.SILENT);
		CompletableFuture<Reply> sent = Calls.put(this.client, "sent", Duration.ofMinutes(5));
		CompletableFuture<QueryReply> read = Calls.get(this.client, "a", Consistency.LOCAL, Duration.ofMinutes(5));
		CompletableFuture<List<Long>> renewal = this.client.keepAlive(List.of(7L), Duration.ofMinutes(5));
		Awaitility.await().until(() -> this.servers.server(0).isUp());
		long begun = System.nanoTime();
		this.client.stop();
		assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(Duration.ofSeconds(5));
		assertThat(Calls.failure(sent)).isInstanceOf(OutcomeUnknownException.class)
			.hasMessageContaining("the cluster client was stopped");
		assertThat(Calls.failure(read)).isInstanceOf(ReadFailedException.class)
			.hasMessage("get 'a' failed: the cluster client was stopped");
		assertThat(renewal).isCompletedExceptionally();
	}

	@Test
	void unsentWritesFailAsNotAppliedAtShutdown() {
		this.servers.addresses().forEach((address) -> this.servers.server(address).kill());
		this.client.start();
		CompletableFuture<Reply> put = Calls.put(this.client, "a", Duration.ofMinutes(5));
		CompletableFuture<List<Long>> renewal = this.client.keepAlive(List.of(7L), Duration.ofMinutes(5));
		this.client.stop();
		assertThat(Calls.failure(put)).satisfies(notApplied(Reason.SERVER_UNAVAILABLE))
			.hasMessageContainingAll("put 'a'", "was stopped");
		assertThat(Calls.failure(renewal)).satisfies(notApplied(Reason.SERVER_UNAVAILABLE));
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void clientWarnsWhenItDropsQueuedWritesAtShutdown(CapturedOutput output) {
		this.servers.addresses().forEach((address) -> this.servers.server(address).kill());
		this.client.start();
		CompletableFuture<Long> submitted = this.client.enqueue("put 'a'",
				Operation.newBuilder().setPut(Put.newBuilder().setKey("a")).build(), true);
		this.client.stop();
		assertThat(submitted).isCompletedExceptionally();
		assertThat(output).contains("shutting down with 1 submitted changes", "may be lost");
	}

	@Test
	void clientStartsWithItsFirstCall() {
		assertThat(Calls.put(this.client, "a").getPut().getVersion()).isOne();
		assertThat(this.client.isRunning()).isTrue();
	}

	@Test
	void everyCallOnAStoppedClientFailsImmediately() {
		this.client.stop();
		assertThat(Calls.failure(Calls.put(this.client, "a", Calls.LIMIT)))
			.satisfies(notApplied(Reason.SERVER_UNAVAILABLE))
			.hasMessage("put 'a' was not applied: the cluster client is not running");
		assertThat(Calls.failure(Calls.get(this.client, "a", Consistency.LOCAL, Calls.LIMIT)))
			.isInstanceOf(ReadFailedException.class);
		assertThat(Calls.failure(this.client.keepAlive(List.of(1L), Calls.LIMIT)))
			.satisfies(notApplied(Reason.SERVER_UNAVAILABLE));
		assertThat(Calls.failure(this.client.resubmit(new RequestId(1, 1), Calls.LIMIT)))
			.isInstanceOfSatisfying(OutcomeUnknownException.class, (ex) -> assertThat(ex.request()).isNull());
	}

	@Test
	void shutdownDoesNotHangWhenTheLeaderIsUnresponsive() {
		this.client.start();
		Calls.put(this.client, "a");
		this.servers.script((server, request) -> Fault.SILENT);
		long begun = System.nanoTime();
		this.client.stop();
		assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(Duration.ofSeconds(5));
	}

	@Test
	void clientCanBeStoppedFromItsOwnCallbackThread() {
		this.client.start();
		Calls.put(this.client, "a");
		this.client.callbacks().execute(this.client::stop);
		Awaitility.await().untilAsserted(() -> assertThat(threads()).isEmpty());
	}

	@Test
	void callbackSubmittedAfterShutdownStillRuns() throws InterruptedException {
		this.client.start();
		this.client.stop();
		CountDownLatch ran = new CountDownLatch(1);
		this.client.callbacks().execute(ran::countDown);
		ran.await();
	}

	@Test
	void allCallsThatRaceWithShutdownComplete() {
		this.client.start();
		Calls.put(this.client, "a");
		List<CompletableFuture<?>> calls = new CopyOnWriteArrayList<>();
		Thread caller = new Thread(() -> {
			while (this.client.isRunning()) {
				calls.add(Calls.put(this.client, "b", Duration.ofMinutes(5)));
				calls.add(Calls.get(this.client, "b", Consistency.LINEARIZABLE, Duration.ofMinutes(5)));
			}
		});
		caller.start();
		Awaitility.await().until(() -> calls.size() > 100);
		this.client.stop();
		Awaitility.await().until(() -> !caller.isAlive());
		assertThat(calls).allMatch(CompletableFuture::isDone);
	}

	/**
	 * Simulates the point during shutdown at which the client's thread has already
	 * exited.
	 */
	@Test
	void writeSubmittedDuringShutdownFailsAsNotApplied() {
		ClientThread thread = new ClientThread(Scheduler.SYSTEM.newLoop("flock-of-stops"));
		thread.stopCalls();
		thread.close(Duration.ofSeconds(1));
		WriteDispatcher writes = new WriteDispatcher(new WriteQueue(10), thread, mock(Router.class),
				new BackOff(Duration.ofSeconds(1), new Random()), mock(SessionKeeper.class), mock(ClusterViews.class));
		assertThat(Calls.failure(writes.submit("put 'a'", Calls.put("a", "v"), Calls.LIMIT)))
			.satisfies(notApplied(Reason.SERVER_UNAVAILABLE));
	}

}
