package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.LeaseExpire;
import io.submarine.cluster.internal.protocol.ListQuery;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.lock.ClusterLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Verifies that a failed lock request never leaves a ticket (the entry that queues a
 * caller for a lock) behind, and never releases another lock.
 */
class LockRequestFailureTests {

	private static final Duration LONG = Duration.ofSeconds(30);

	private static final List<Predicate<CallRequest>> STEPS = List.of((request) -> request.getCommand().hasLeaseGrant(),
			(request) -> request.getCommand().hasPut(), CallRequest::hasQuery,
			(request) -> request.getCommand().hasDelete());

	private final ScriptedServers servers = new ScriptedServers(3);

	private final RoutedClusterClient client = new RoutedClusterClient(
			ClientSettings.of("flock", "test", this.servers.addresses()), this.servers, null);

	private final ClusterLock bystander = locks(LONG).acquire("taken");

	@AfterEach
	void stop() {
		this.client.close();
		this.servers.close();
	}

	private TicketLocks locks(Duration timeout) {
		return new TicketLocks(this.client, () -> "test", Duration.ofHours(1), timeout, (event) -> {
		});
	}

	/**
	 * Injects the fault into the first request of the given step, and returns a future
	 * that completes with that request.
	 */
	private CompletableFuture<CallRequest> once(Predicate<CallRequest> step, Fault fault) {
		CompletableFuture<CallRequest> hit = new CompletableFuture<>();
		this.servers.script((server, request) -> (step.test(request) && hit.complete(request)) ? fault : Fault.NONE);
		return hit;
	}

	@ParameterizedTest
	@EnumSource(mode = EnumSource.Mode.EXCLUDE, names = { "NONE", "ANSWER_HELD" })
	void faultAtAnyStepOfLockingOrUnlockingLeavesNoLockEntryBehind(Fault fault) {
		for (Predicate<CallRequest> step : STEPS) {
			TicketLocks locks = locks(Duration.ofMillis(200));
			CompletableFuture<CallRequest> hit = once(step, fault);
			await().pollDelay(Duration.ZERO).ignoreException(NotAppliedException.class).until(() -> {
				locks.acquire("free").close();
				return hit.isDone();
			});
			awaitOnlyTheBystander();
		}
	}

	@Test
	void interruptAtAnyStepOfLockingLeavesNoLockEntryBehind() throws InterruptedException {
		for (Predicate<CallRequest> step : STEPS.subList(0, 3)) {
			TicketLocks locks = locks(LONG);
			CompletableFuture<CallRequest> hit = once(step, Fault.ANSWER_HELD);
			FutureTask<Boolean> call = new FutureTask<>(() -> {
				assertThatNotApplied(Reason.INTERRUPTED).isThrownBy(() -> locks.acquire("taken"));
				return Thread.interrupted();
			});
			Thread caller = new Thread(call);
			caller.start();
			await().until(() -> hit.isDone() && !this.servers.held.isEmpty());
			caller.interrupt();
			assertThat(call).succeedsWithin(LONG).isEqualTo(true);
			caller.join();
			this.servers.held.remove().run();
			awaitOnlyTheBystander();
		}
	}

	@Test
	void delayedLockRequestThatArrivesAfterItsCleanupIsNotApplied() {
		TicketLocks locks = locks(Duration.ofSeconds(1));
		CompletableFuture<CallRequest> delayed = once(STEPS.get(1), Fault.SILENT);
		assertThatNotApplied(Reason.NO_QUORUM).isThrownBy(() -> locks.acquire("free"));
		await().until(() -> this.servers.applied().stream().anyMatch(Command::hasDelete));
		this.servers.apply(delayed.join().getCommand());
		awaitOnlyTheBystander();
	}

	@Test
	void lockEntryIsDeletedWhenTheSessionExpiresBeforeTheResponseArrives() {
		TicketLocks locks = locks(Duration.ofSeconds(1));
		CompletableFuture<CallRequest> put = once(STEPS.get(1), Fault.SILENT_DONE);
		this.servers.onApplied((command) -> {
			if (command.hasPut()) {
				this.servers.apply(Command.newBuilder()
					.setLeaseExpire(LeaseExpire.newBuilder().addLeaseIds(command.getSession()))
					.build());
			}
		});
		assertThatNotApplied(Reason.NO_QUORUM).isThrownBy(() -> locks.acquire("free"));
		assertThat(put).isDone();
		awaitOnlyTheBystander();
	}

	@Test
	void lockIsHeldAgainAfterTheClusterRecovers() {
		ClusterLock lock = new TicketLocks(this.client, () -> "test", Duration.ofSeconds(3), LONG, (event) -> {
		}).acquire("x");
		this.servers.script((server, request) -> request.hasKeepAlive() ? Fault.NO_QUORUM : Fault.NONE);
		await().until(() -> !lock.isHeld());
		this.servers.script((server, request) -> Fault.NONE);
		await().until(lock::isHeld);
	}

	@Test
	void waiterAcquiresALockThatIsReleasedWhileItsReadOfTheLockQueueIsDelayed() {
		TicketLocks waiter = locks(LONG);
		// Opens the subscription.
		assertThat(waiter.tryAcquire("taken", Duration.ofMillis(1))).isNull();
		ClusterLock holder = locks(LONG).acquire("x");
		CompletableFuture<CallRequest> list = once(CallRequest::hasQuery, Fault.ANSWER_HELD);
		CompletableFuture<ClusterLock> next = CompletableFuture.supplyAsync(() -> waiter.acquire("x"),
				Thread.ofPlatform()::start);
		await().pollInterval(Duration.ofMillis(5)).until(() -> list.isDone() && !this.servers.held.isEmpty());
		holder.close();
		waiter.acquire("meanwhile").close();
		this.servers.held.remove().run();
		assertThat(next).succeedsWithin(LONG);
	}

	@Test
	void acquireReadsTheLockQueueFromTheLeaderWithLocalConsistency() {
		for (int leader = 0; leader < 3; leader++) {
			this.servers.elect(leader);
			CompletableFuture<Map.Entry<ScriptedServer, Query>> asked = new CompletableFuture<>();
			this.servers.script((server, request) -> {
				if (request.hasQuery()) {
					asked.complete(Map.entry(server, request.getQuery()));
				}
				return Fault.NONE;
			});
			ClusterLock lock = locks(LONG).acquire("x" + leader);
			assertThat(asked.join().getKey()).isSameAs(this.servers.server(leader));
			assertThat(asked.join().getValue().getConsistency()).isEqualTo(Query.Consistency.LOCAL);
			assertThat(asked.join().getValue().getMinRevision()).isEqualTo(lock.token());
		}
	}

	private void awaitOnlyTheBystander() {
		Query all = Query.newBuilder().setList(ListQuery.newBuilder().setPrefix("_cluster/locks/")).build();
		await().pollDelay(Duration.ZERO)
			.untilAsserted(() -> assertThat(this.servers.state().query(all).getList().getEntriesList())
				.extracting(Entry::getKey)
				.containsExactly(this.bystander.key()));
		assertThat(this.bystander.isHeld()).isTrue();
	}

}
