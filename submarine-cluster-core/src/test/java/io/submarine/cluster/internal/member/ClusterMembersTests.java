package io.submarine.cluster.internal.member;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.internal.protocol.MemberState;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.member.MemberEvent;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

@ExtendWith(OutputCaptureExtension.class)
class ClusterMembersTests {

	private static final String SERVER = "10.0.0.1:6060";

	private final StateMachineClient client = new StateMachineClient(
			DefaultLimits.limits().toBuilder().setFeedMaxItems(20).build());

	private final Registrations registrations = new Registrations(this.client);

	private final FeedClusterMembers directory = new FeedClusterMembers(this.client, () -> SERVER, Duration.ofHours(1),
			Duration.ofSeconds(30));

	private final RecordingListener listener = new RecordingListener();

	@AfterEach
	void stop() {
		this.directory.stop();
		this.client.stop();
	}

	@Test
	void directoryListsExistingMembersAndMembersThatJoinLater() {
		this.registrations.joinServer(SERVER);
		this.directory.start();
		assertThat(this.directory.find(SERVER)).get().satisfies((server) -> {
			assertThat(server.kind()).isEqualTo(ClusterMember.Kind.SERVER);
			assertThat(server.cluster()).isEqualTo("submarine-server");
			assertThat(server.host()).isEqualTo("10.0.0.1");
			assertThat(server.port()).isEqualTo(6060);
			assertThat(server.state()).isEqualTo(ClusterMember.State.UP);
		});
		long lease = this.registrations.join(MemberKeys.CLIENTS + "python-1", """
				{"INTP_TSERVER_HOST":"10.0.0.9","INTP_TSERVER_PORT":9000,"INTP_START_TIME":"2026-01-02T03:04:05Z",
				 "WEB_URI":"https://10.0.0.9:9000/python","ATTRIBUTES":{"gpu":"true"}}""");
		ClusterMember python = await("python-1");
		assertThat(python).isEqualTo(new ClusterMember("python-1", ClusterMember.Kind.CLIENT, "submarine-server",
				"10.0.0.9", 9000, URI.create("https://10.0.0.9:9000/python"), ClusterMember.State.UP, lease,
				Instant.parse("2026-01-02T03:04:05Z"), Map.of("gpu", "true")));
		assertThat(this.directory.list()).extracting(ClusterMember::id).containsExactly("python-1", SERVER);
		assertThat(this.directory.self()).map(ClusterMember::id).contains(SERVER);
	}

	@Test
	void blockedCallbacksDoNotDelayDirectoryUpdatesOrMemberRegistration() {
		CountDownLatch blocked = new CountDownLatch(1);
		try {
			for (int i = 0; i < 100; i++) {
				this.client.callbacks().execute(() -> awaitUninterrupted(blocked));
			}
			this.directory.start();
			this.registrations.joinServer(SERVER);
			try (LivingMember member = LivingMember.joining(this.client,
					MemberRecord.client("python-1").build(Map.of()))) {
				Awaitility.await().until(() -> this.directory.list().size() == 2);
				Awaitility.await()
					.untilAsserted(() -> assertThat(this.directory.find("python-1")).map(ClusterMember::incarnation)
						.contains(member.leaseId()));
			}
			Awaitility.await().until(() -> this.directory.list().size() == 1);
		}
		finally {
			blocked.countDown();
		}
	}

	@Test
	void awaitingAMemberCompletesOrTimesOutEvenWhileListenersAreBlocked() {
		CountDownLatch blocked = new CountDownLatch(1);
		CountDownLatch called = new CountDownLatch(1);
		try {
			for (int i = 0; i < 100; i++) {
				this.client.callbacks().execute(() -> awaitUninterrupted(blocked));
			}
			this.directory.listen((event) -> {
				called.countDown();
				awaitUninterrupted(blocked);
			});
			this.directory.start();
			this.registrations.joinInterpreter("a");
			awaitLatch(called);
			assertThat(CompletableFuture.supplyAsync(() -> this.directory.await("nobody", Duration.ofMillis(50)),
					Thread.ofPlatform()::start))
				.succeedsWithin(Duration.ofSeconds(10))
				.isEqualTo(Optional.empty());
			CompletableFuture<ClusterMember> late = CompletableFuture.supplyAsync(() -> await("late"),
					Thread.ofPlatform()::start);
			this.registrations.joinInterpreter("late");
			assertThat(late).succeedsWithin(Duration.ofSeconds(10));
		}
		finally {
			blocked.countDown();
		}
	}

	private static void awaitUninterrupted(CountDownLatch latch) {
		try {
			latch.await();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	@Test
	void memberEventsAreDeliveredInOrderAfterTheDirectoryIsUpdated() {
		this.directory.start();
		this.directory.list();
		List<String> shown = new CopyOnWriteArrayList<>();
		this.directory.listen((event) -> {
			this.listener.accept(event);
			shown.add(event.kind() + " " + this.directory.find("a").map(ClusterMember::state).orElse(null));
		});
		String key = MemberKeys.CLIENTS + "a";
		long first = this.registrations.joinInterpreter("a");
		this.listener.awaitReceived("JOINED a");
		this.registrations.put(key, "{\"ATTRIBUTES\":{\"k\":\"v\"}}", first);
		this.registrations.report(key, first, MemberState.MEMBER_STATE_SUSPECT, "{}");
		this.registrations.report(key, first, MemberState.MEMBER_STATE_SUSPECT, "{}");
		Awaitility.await().until(() -> shown.size() == 3);
		assertThat(shown).element(2).isEqualTo("SUSPECT SUSPECT");
		this.registrations.report(key, first, MemberState.MEMBER_STATE_UP, "{}");
		this.registrations.lose(first);
		long second = this.registrations.joinInterpreter("a");
		long third = this.registrations.joinInterpreter("a");
		this.registrations.leave(third);
		this.listener.awaitReceived("JOINED a", "CHANGED a", "SUSPECT a", "RECOVERED a", "LOST a", "JOINED a",
				"JOINED a", "LEFT a");
		assertThat(this.listener.events()).extracting((event) -> event.member().incarnation())
			.containsExactly(first, first, first, first, first, second, third, third);
		assertThat(this.listener.events()).extracting(MemberEvent::revision).isSorted().doesNotHaveDuplicates();
	}

	@Test
	void directoryLoadsAllMembersWhenTheySpanSeveralPages() {
		IntStream.range(0, 1_500).forEach((i) -> this.registrations.join(MemberKeys.CLIENTS + i, "{}"));
		this.registrations.joinServer(SERVER);
		assertThat(this.directory.list()).hasSize(1_501).last().returns(SERVER, ClusterMember::id);
	}

	@Test
	void newListenerReceivesEventsForExistingMembers() {
		String key = MemberKeys.CLIENTS + "a";
		this.registrations.report(key, this.registrations.joinInterpreter("a"), MemberState.MEMBER_STATE_SUSPECT, "{}");
		this.registrations.joinServer(SERVER);
		this.directory.start();
		this.directory.list();
		this.directory.listen(this.listener);
		this.listener.awaitReceived("JOINED a", "SUSPECT a", "JOINED " + SERVER);
		this.directory.listen(null);
		this.registrations.joinInterpreter("b");
		await("b");
		assertThat(this.listener.events()).hasSize(3);
	}

	@Test
	void listenerThatThrowsIsLoggedAndReceivesLaterEvents(CapturedOutput output) {
		this.directory.start();
		this.directory.listen((event) -> {
			this.listener.accept(event);
			throw new IllegalStateException("cannot cope");
		});
		this.registrations.joinInterpreter("a");
		this.registrations.joinInterpreter("b");
		this.listener.awaitReceived("JOINED a", "JOINED b");
		Awaitility.await()
			.untilAsserted(() -> assertThat(output).contains("cannot cope").contains("JOINED CLIENT 'a'"));
	}

	@Test
	void directoryReloadsAndReportsTheDifferencesAfterAChangeFeedGap() {
		long gone = this.registrations.joinInterpreter("gone");
		long stays = this.registrations.joinInterpreter("stays");
		this.directory.start();
		this.directory.list();
		this.directory.listen(this.listener);
		this.listener.awaitReceived("JOINED gone", "JOINED stays");
		CountDownLatch engine = new CountDownLatch(1);
		this.client.beforeApply((command) -> {
			this.client.beforeApply(null);
			this.client.expire(gone);
			for (int i = 0; i < 30; i++) {
				this.client.apply(reservedPut(MemberKeys.CLIENTS + "stays", "{\"n\":" + i + "}", stays));
			}
			engine.countDown();
		});
		this.registrations.joinInterpreter("new");
		awaitLatch(engine);
		// Depending on timing, the member "new" is either part of the reload or reported
		// after it.
		this.listener.awaitReceivedLast(2, "LOST gone", "JOINED new", "CHANGED stays");
		assertThat(this.directory.find("gone")).isEmpty();
		this.registrations.joinInterpreter("later");
		await("later");
	}

	@Test
	void lookupFailsInsteadOfReturningEmptyWhenTheDirectoryWasNeverLoaded() {
		this.client.fallSilent(true);
		FeedClusterMembers unread = new FeedClusterMembers(this.client, () -> null, Duration.ofHours(1),
				Duration.ofMillis(50));
		assertThatExceptionOfType(ReadFailedException.class).isThrownBy(unread::list)
			.withMessageContaining("could not be read within PT0.05S");
		assertThatExceptionOfType(ReadFailedException.class).isThrownBy(() -> unread.find("a"));
		assertThat(unread.revision()).isZero();
		assertThat(unread.self()).isEmpty();
	}

	@Test
	void failedInitialLoadIsRetried() {
		this.registrations.joinInterpreter("a");
		for (int i = 0; i < 3; i++) {
			this.client.failNext(() -> new ReadFailedException("read failed: no server", null));
		}
		this.directory.start();
		assertThat(this.directory.find("a")).isPresent();
	}

	@Test
	void awaitingAMemberThatNeverJoinsReturnsEmptyAfterTheTimeout() {
		this.directory.start();
		this.directory.list();
		assertThat(this.directory.await("python-1", Duration.ofMillis(50))).isEmpty();
		assertThatIllegalArgumentException().isThrownBy(() -> this.directory.await("a", Duration.ZERO));
	}

	@Test
	void awaitingAMemberFailsWhenTheDirectoryIsStopped() {
		this.directory.start();
		Thread[] waiting = new Thread[1];
		CompletableFuture<ClusterMember> wait = CompletableFuture.supplyAsync(() -> await("python-1"), (task) -> {
			waiting[0] = new Thread(task);
			waiting[0].start();
		});
		Awaitility.await().until(() -> waiting[0].getState() == Thread.State.TIMED_WAITING);
		this.directory.stop();
		assertThat(wait).failsWithin(Duration.ofSeconds(10))
			.withThrowableThat()
			.havingCause()
			.isInstanceOf(ReadFailedException.class)
			.withMessageContaining("is stopped");
	}

	@Test
	void restartedDirectoryReportsChangesMadeWhileItWasStopped() {
		long lease = this.registrations.joinInterpreter("a");
		this.directory.start();
		this.directory.listen(this.listener);
		this.listener.awaitReceived("JOINED a");
		this.directory.stop();
		this.registrations.leave(lease);
		this.registrations.joinInterpreter("b");
		assertThat(this.directory.find("a")).isPresent();
		this.directory.start();
		this.listener.awaitReceived("JOINED a", "LOST a", "JOINED b");
	}

	@Test
	void memberWithAnInvalidJsonRecordIsLoggedAndListedWithoutHostOrPort(CapturedOutput output) {
		this.directory.start();
		this.registrations.join(MemberKeys.CLIENTS + "odd", "<xml/>");
		ClusterMember odd = await("odd");
		assertThat(odd.host()).isEmpty();
		assertThat(odd.port()).isZero();
		assertThat(output).contains("'_cluster/interpreters/odd' is not valid JSON");
	}

	private ClusterMember await(String id) {
		return this.directory.await(id, Duration.ofSeconds(30)).orElseThrow();
	}

	private static Command reservedPut(String key, String json, long lease) {
		return Command.newBuilder()
			.setReservedKeys(true)
			.setPut(Put.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8(json)).setLeaseId(lease))
			.build();
	}

	private static void awaitLatch(CountDownLatch latch) {
		try {
			assertThat(latch.await(60, TimeUnit.SECONDS)).isTrue();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new AssertionError(ex);
		}
	}

}
