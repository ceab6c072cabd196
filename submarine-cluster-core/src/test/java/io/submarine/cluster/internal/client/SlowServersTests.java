package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

import io.submarine.cluster.internal.client.lease.LeaseKeeper;
import io.submarine.cluster.internal.client.lease.LeaseKeeper.Loss;
import io.submarine.cluster.internal.client.lease.LeaseKeeper.Policy;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A client does not mistake slow responses, or its own delays, for a failed server.
 */
class SlowServersTests {

	private static final Duration LIMIT = Duration.ofSeconds(30);

	private static final Command GRANT = Command.newBuilder()
		.setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(9_000))
		.build();

	private final SimulatedScheduler time = new SimulatedScheduler();

	private final SimulatedScheduler process = this.time.newProcess();

	private final ScriptedServers servers = new ScriptedServers(1);

	private final RoutedClusterClient client = new RoutedClusterClient(
			ClientSettings.of("flock", "m", this.servers.addresses()), this.servers, null, this.process);

	private final List<Long> lease = List.of(this.servers.apply(GRANT).getLease().getId());

	private final List<Loss> losses = new ArrayList<>();

	@BeforeEach
	void start() {
		this.servers.inline = true;
		this.client.start();
		this.time.advance(Duration.ofMillis(100));
	}

	@AfterEach
	void stop() {
		this.servers.close();
	}

	@Test
	void lateResponseConfirmsALeaseRenewalThatWasAlreadyRetried() {
		hold(CallRequest::hasKeepAlive);
		CompletableFuture<List<Long>> renewal = this.client.keepAlive(this.lease, LIMIT);
		this.time.advance(Duration.ofSeconds(3));
		assertThat(this.servers.held).hasSize(2);
		deliverOldestResponse();
		assertThat(renewal).isCompletedWithValue(List.of(9_000L));
	}

	@Test
	void renewalDoesNotWaitForASlowResponseToAnEarlierRenewal() {
		hold(CallRequest::hasKeepAlive);
		CompletableFuture<List<Long>> earlier = this.client.keepAlive(this.lease, LIMIT);
		this.time.advance(Duration.ofMillis(100));
		hold((request) -> false);
		CompletableFuture<List<Long>> later = this.client.keepAlive(this.lease, LIMIT);
		this.time.advance(Duration.ofMillis(600));
		assertThat(later).isCompletedWithValue(List.of(9_000L));
		assertThat(earlier).isNotDone();
	}

	@Test
	void leaseIsKeptAlthoughEveryResponseTakesMoreThanHalfOfTheTrustedPeriod() {
		Loop network = this.time.newLoop("network");
		this.servers.script((server, request) -> {
			if (!request.hasKeepAlive()) {
				return Fault.NONE;
			}
			var _ = network.schedule(() -> this.servers.held.remove().run(), Duration.ofMillis(3_800).toNanos());
			return Fault.ANSWER_HELD;
		});
		LeaseKeeper keeper = keepLeaseWithTheDefaultsOfALock();
		this.time.advance(LIMIT);
		assertThat(keeper.isHeld()).isTrue();
	}

	@Test
	void pendingRenewalsAreNotRetriedAfterTheLeaseWasReportedAsLost() {
		hold(CallRequest::hasKeepAlive);
		keepLeaseWithTheDefaultsOfALock();
		this.time.advance(LIMIT, () -> !this.losses.isEmpty());
		assertThat(this.losses).containsExactly(Loss.UNCONFIRMED);
		assertThat(this.servers.held).isNotEmpty();
		this.servers.held.clear();
		this.time.advance(LIMIT);
		assertThat(this.servers.held).isEmpty();
	}

	@Test
	void connectionIsReplacedOnlyAfterSeveralStatusRequestsHaveTimedOut() {
		hold(CallRequest::hasStatus);
		this.time.advance(LIMIT, () -> this.client.view().leader() == null);
		assertThat(this.servers.connections()).singleElement().matches((connection) -> !connection.isClosed());
		assertThat(this.time.advance(LIMIT, this.servers.connections().get(0)::isClosed)).isTrue();
	}

	@Test
	void slowRenewalOpensNoConnectionsWhileTheLocalServerKnowsTheLeader() {
		try (ScriptedServers five = new ScriptedServers(5)) {
			five.inline = true;
			RoutedClusterClient embedded = new RoutedClusterClient(ClientSettings.of("flock", "n", five.addresses()),
					five, five.local(0), this.process);
			embedded.start();
			this.time.advance(Duration.ofMillis(100));
			int connections = five.connections().size();
			five.script((server, request) -> request.hasKeepAlive() ? Fault.ANSWER_HELD : Fault.NONE);
			var _ = embedded.keepAlive(this.lease, LIMIT);
			this.time.advance(Duration.ofSeconds(8));
			assertThat(five.held).hasSizeGreaterThan(2);
			assertThat(five.connections()).hasSize(connections);
		}
	}

	@Test
	void clientDoesNotMistakeItsOwnProcessPauseForAServerTimeout() {
		hold(CallRequest::hasStatus);
		this.time.advance(LIMIT, () -> !this.servers.held.isEmpty());
		this.process.pause(Duration.ofSeconds(2));
		this.time.advance(Duration.ofMillis(2_100));
		assertThat(this.client.view().leader()).isNotNull();
	}

	@Test
	void sessionIsOpenedAlthoughEveryAttemptTakesLongerThanItsInitialTimeout() {
		hold((request) -> request.getCommand().hasSessionOpen());
		CompletableFuture<Reply> write = this.client.write("grant", GRANT, LIMIT);
		for (int attempt = 0; attempt < 4 && !write.isDone(); attempt++) {
			this.time.advance(Duration.ofMillis(2_500));
			deliverOldestResponse();
		}
		assertThat(write).isCompleted();
	}

	private LeaseKeeper keepLeaseWithTheDefaultsOfALock() {
		LeaseKeeper keeper = new LeaseKeeper(this.lease.get(0), this.process.now(),
				new Policy(Duration.ofMillis(1_500), Duration.ofSeconds(6), true), this.process.newLoop("leases"),
				(timeout, held) -> this.client.keepAlive(this.lease, timeout, held).thenApply((ttls) -> ttls.get(0)),
				this.losses::add);
		keeper.start();
		return keeper;
	}

	private void hold(Predicate<CallRequest> which) {
		this.servers.script((server, request) -> which.test(request) ? Fault.ANSWER_HELD : Fault.NONE);
	}

	private void deliverOldestResponse() {
		this.servers.held.remove().run();
		this.time.runDueTasks();
	}

}
