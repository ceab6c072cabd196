package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.OperationTimeout;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.client.observation.ObservedClient;
import io.submarine.cluster.internal.protocol.Get;
import io.submarine.cluster.internal.protocol.Query;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

@ExtendWith(OutputCaptureExtension.class)
class ClusterLeaseTests {

	private static final Duration TTL = Duration.ofSeconds(9);

	private static final Duration PERIOD = Duration.ofSeconds(3);

	private final StateMachineClient client = new StateMachineClient();

	private final MetadataCalls metadataCalls = new MetadataCalls(this.client,
			new ObservedClient(this.client, ObservationRegistry.NOOP), new ValueCodec(new JsonMetadataSerializer()),
			OperationTimeout.DEFAULT);

	private final SettableClock clock = new SettableClock();

	private final List<String> lost = new CopyOnWriteArrayList<>();

	@AfterEach
	void stop() {
		this.client.stop();
	}

	@Test
	void leaseIsRenewedThreeTimesPerTimeToLive() {
		ClusterLease lease = hold();
		for (int renewal = 1; renewal <= 6; renewal++) {
			renew();
			assertThat(this.client.keepAlives()).isEqualTo(renewal);
		}
		assertThat(lease.isHeld()).isTrue();
		assertThat(this.lost).isEmpty();
	}

	@Test
	void leaseIsStillHeldAfterOneFailedRenewal() {
		ClusterLease lease = hold();
		this.client.failNext(() -> new NotAppliedException(Reason.NO_QUORUM, "not applied: no leader", null));
		for (int i = 0; i < 6; i++) {
			renew();
		}
		assertThat(lease.isHeld()).isTrue();
		assertThat(this.lost).isEmpty();
	}

	@Test
	void leaseIsLostPermanentlyWhenNoServerRespondsWithinTheTimeToLive(CapturedOutput output) {
		ClusterLease lease = hold();
		this.client.fallSilent(true);
		this.clock.pass(TTL.minusNanos(1));
		assertThat(lease.isHeld()).isTrue();
		this.clock.pass(Duration.ofNanos(1));
		await().until(() -> this.lost.size() == 1);
		assertThat(output).contains("is lost because the cluster has not confirmed a renewal for 9000 ms");
		this.client.fallSilent(false);
		this.clock.pass(TTL);
		assertThat(lease.isHeld()).isFalse();
		assertThat(this.client.keepAlives()).isEqualTo(2);
	}

	@Test
	void leaseIsHeldEvenWhenTheGrantTakesLongerThanTheTimeToLive() {
		this.client.beforeApply((grant) -> this.clock.jump(TTL.multipliedBy(2)));
		assertThat(hold().isHeld()).isTrue();
	}

	@Test
	void leaseIsNoLongerHeldAfterTheProcessPausesForTheTimeToLive() {
		ClusterLease lease = hold();
		this.clock.jump(TTL);
		assertThat(lease.isHeld()).isFalse();
	}

	@Test
	void leaseIsNoLongerHeldAfterTheMachineSleepsForTheTimeToLive() {
		ClusterLease lease = hold();
		this.clock.sleep(TTL);
		assertThat(lease.isHeld()).isFalse();
	}

	@Test
	void onLostCallbacksRunWhenARenewalFindsThatTheLeaseHasExpired() {
		ClusterLease lease = hold();
		this.client.expire(lease.id());
		this.clock.pass(PERIOD);
		await().until(() -> this.lost.size() == 1);
		assertThat(this.lost).allMatch((thread) -> thread.startsWith(StateMachineClient.CALLBACK));
		assertThat(lease.isHeld()).isFalse();
		assertThat(this.clock.scheduled()).isZero();
		CompletableFuture<Void> late = new CompletableFuture<>();
		lease.onLost(() -> late.complete(null));
		late.join();
		lease.close();
		assertThat(this.lost).hasSize(1);
	}

	@Test
	void closeRevokesTheLeaseStopsRenewalsAndIsIdempotent() {
		ClusterLease lease = hold();
		assertThat(this.client.state().leaseTtlMillis(lease.id())).isEqualTo(TTL.toMillis());
		lease.close();
		lease.close();
		assertThat(lease.isHeld()).isFalse();
		assertThat(this.client.state().leaseTtlMillis(lease.id())).isZero();
		this.clock.pass(TTL);
		assertThat(this.client.keepAlives()).isZero();
		assertThat(this.clock.scheduled()).isZero();
		assertThat(this.lost).isEmpty();
	}

	@Test
	void stoppingTheClientRevokesTheLeaseAndCancelsItsTimers() {
		ClusterLease lease = hold();
		this.client.stop();
		assertThat(lease.isHeld()).isFalse();
		assertThat(this.client.state().leaseTtlMillis(lease.id())).isZero();
		assertThat(this.clock.scheduled()).isZero();
	}

	@Test
	void leaseIsReportedAsLostWhenTheStoppedClientRestarts(CapturedOutput output) {
		ClusterLease lease = hold();
		this.client.startLater();
		this.client.stop();
		assertThat(this.lost).isEmpty();
		this.client.runStartTasks().join();
		await().until(() -> this.lost.size() == 1);
		assertThat(output).contains("Lease " + lease.id() + " is lost because the application context was stopped");
	}

	@Test
	void leaseIsNotHeldWhenTheClientStopsBeforeTheGrantResponseIsHandled() {
		ReplyReader<?, ClusterLease> call = HeldLease.grant(this.metadataCalls, TTL, this.clock);
		await().until(() -> this.client.state().leaseCount() == 1);
		this.client.stop();
		assertThat(call.await().isHeld()).isFalse();
		assertThat(this.clock.scheduled()).isZero();
	}

	@Test
	void closeStopsRenewalsAndLogsInsteadOfThrowingWhenRevocationFails(CapturedOutput output) {
		ClusterLease lease = hold();
		this.client
			.failNext(() -> new NotAppliedException(Reason.NO_QUORUM, "revoke lease not applied: no leader", null));
		lease.close();
		assertThat(lease.isHeld()).isFalse();
		this.clock.pass(TTL);
		assertThat(this.client.keepAlives()).isZero();
		assertThat(output).contains(
				"The lease is no longer renewed and will expire within PT9S. Cause: revoke lease not applied: no leader");
	}

	@Test
	void renewalResponseThatArrivesAfterCloseIsIgnored() {
		ClusterLease lease = hold();
		CompletableFuture<Void> closed = new CompletableFuture<>();
		this.client.beforeKeepAlive(() -> {
			new Thread(() -> {
				lease.close();
				closed.complete(null);
			}).start();
			await().until(() -> !lease.isHeld());
		});
		this.clock.pass(PERIOD);
		closed.join();
		assertThat(this.client.keepAlives()).isOne();
		assertThat(lease.isHeld()).isFalse();
		assertThat(this.clock.scheduled()).isZero();
	}

	@Test
	void exceptionInAnOnLostCallbackIsLogged(CapturedOutput output) {
		ClusterLease lease = hold();
		lease.onLost(() -> {
			throw new IllegalStateException("cannot cope");
		});
		this.client.expire(lease.id());
		this.clock.pass(PERIOD);
		await().until(() -> output.getOut().contains("cannot cope"));
	}

	@Test
	void leaseIsRenewedWhileTheApplicationBlocksTheCompletableFutureTimerThread() {
		CountDownLatch blocked = new CountDownLatch(1);
		CompletableFuture<Void> slow = new CompletableFuture<>();
		CompletableFuture<Object> answer = new CompletableFuture<>();
		CompletableFuture<Object> fallback = answer.exceptionally((failure) -> {
			blocked.countDown();
			return slow.join();
		});
		answer.orTimeout(1, TimeUnit.MILLISECONDS);
		await().until(() -> blocked.getCount() == 0);
		try (ClusterLease lease = new LeaseTemplate(this.metadataCalls).hold(TTL)) {
			await().until(() -> this.client.keepAlives() > 0);
			assertThat(lease.id()).isPositive();
			assertThat(fallback).isNotDone();
		}
		finally {
			slow.complete(null);
		}
	}

	@Test
	void timeToLiveThatIsTooShortForRenewalsIsRejected() {
		ClusterLeases leases = new LeaseTemplate(this.metadataCalls);
		assertThatIllegalArgumentException().isThrownBy(() -> leases.hold(Duration.ofMillis(299)))
			.withMessageContaining("PT0.299S");
		assertThat(this.client.timeouts()).isEmpty();
	}

	@Test
	void renewalWaitsForAFullTimeToLiveButIsNotRetriedAfterTheLeaseIsLost() {
		hold();
		this.client.fallSilent(true);
		this.clock.pass(PERIOD);
		await().until(() -> this.client.keepAlives() == 1);
		List<Duration> timeouts = this.client.timeouts();
		assertThat(timeouts.get(timeouts.size() - 1)).isEqualTo(TTL);
		assertThat(this.client.mayRetryLastRenewal()).isTrue();
		this.clock.pass(TTL.minus(PERIOD));
		assertThat(this.client.mayRetryLastRenewal()).isFalse();
	}

	private ClusterLease hold() {
		ClusterLease lease = HeldLease.grant(this.metadataCalls, TTL, this.clock).await();
		lease.onLost(() -> this.lost.add(Thread.currentThread().getName()));
		return lease;
	}

	/**
	 * Advances the clock to the next renewal and waits until the response has been
	 * handled.
	 */
	private void renew() {
		this.clock.pass(PERIOD);
		// Responses arrive in order, so this query completes after the renewal.
		this.client.query("wait", Query.newBuilder().setGet(Get.newBuilder().setKey("a")).build(), TTL).join();
	}

}
