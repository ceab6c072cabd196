package io.submarine.cluster.internal.server.liveness;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.LeaseExpire;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import io.submarine.cluster.internal.protocol.LeaseRevoke;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.willAnswer;
import static org.mockito.Mockito.spy;

class LeasesTests {

	private static final long TICK = TimeUnit.MILLISECONDS.toNanos(100);

	private static final long TTL_MILLIS = 1000;

	private ClusterState state = ClusterState.empty("c", DefaultLimits.limits());

	private final List<Long> expired = new ArrayList<>();

	private final RunningTime time = spy(new RunningTime(TICK, 0));

	private Consumer<List<Long>> expire = this.expired::addAll;

	private Runnable failed = () -> {
	};

	private final Leases leases = new Leases(() -> this.state, this.time, (command, applied, failed) -> {
		this.failed = failed;
		this.expire.accept(command.getLeaseExpire().getLeaseIdsList());
	}, (count) -> {
	});

	private long now;

	@BeforeEach
	void lead() {
		this.leases.startLeading(1);
	}

	private long grant() {
		apply(Command.newBuilder().setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(TTL_MILLIS)).build());
		long id = StreamSupport.stream(this.state.leaseIds().spliterator(), false).max(Long::compare).orElseThrow();
		this.leases.renew(List.of(id));
		return id;
	}

	private void apply(Command command) {
		this.state = ClusterStateMachine.apply(this.state, CommandBatch.newBuilder().addCommands(command).build())
			.state();
	}

	private void tick() {
		this.time.tick(this.now);
		this.leases.expire();
	}

	private void pass(long millis) {
		for (long end = this.now + TimeUnit.MILLISECONDS.toNanos(millis); this.now < end;) {
			this.now += TICK;
			tick();
		}
	}

	@Test
	void leaseThatIsNotRenewedExpiresExactlyOnce() {
		long id = grant();
		pass(TTL_MILLIS - 100);
		assertThat(this.expired).isEmpty();
		pass(3000);
		assertThat(this.expired).containsExactly(id);
	}

	@Test
	void regularlyRenewedLeaseDoesNotExpire() {
		long id = grant();
		for (int i = 0; i < 10; i++) {
			pass(TTL_MILLIS - 200);
			assertThat(this.leases.renew(List.of(id))).containsExactly(TTL_MILLIS);
		}
		assertThat(this.expired).isEmpty();
	}

	@Test
	void renewalOnASlowThreadDoesNotUndoALaterRenewal() {
		long id = grant();
		willAnswer((call) -> {
			Object stale = call.callRealMethod();
			pass(TTL_MILLIS - 200);
			assertThat(this.leases.renew(List.of(id))).containsExactly(TTL_MILLIS);
			return stale;
		}).willCallRealMethod().given(this.time).upperBound();
		this.leases.renew(List.of(id));
		pass(TTL_MILLIS - 100);
		assertThat(this.expired).isEmpty();
	}

	@Test
	void leaseCannotBeRenewedOnceItsExpiryIsProposed() {
		long id = grant();
		pass(TTL_MILLIS + 300);
		assertThat(this.expired).containsExactly(id);
		assertThat(this.leases.renew(List.of(id))).containsExactly(0L);
	}

	@Test
	void leaseWithAProposedExpiryCannotBeRenewedAfterAFailedLeadershipTransfer() {
		long id = grant();
		pass(TTL_MILLIS + 300);
		this.leases.stopLeading();
		this.leases.startLeading(1);
		assertThat(this.leases.renew(List.of(id))).containsExactly(0L);
		this.leases.stopLeading();
		this.leases.startLeading(3);
		assertThat(this.leases.renew(List.of(id))).containsExactly(TTL_MILLIS);
	}

	@Test
	void renewingAnUnknownLeaseReturnsAZeroTtl() {
		assertThat(this.leases.renew(List.of(99L))).containsExactly(0L);
	}

	@Test
	void expiryWithAnUnknownOutcomeIsProposedAgainAndTheLeaseIsNotRenewed() {
		long id = grant();
		pass(TTL_MILLIS + 300);
		this.failed.run();
		assertThat(this.leases.renew(List.of(id))).containsExactly(0L);
		pass(200);
		assertThat(this.expired).containsExactly(id, id);
	}

	@Test
	void newLeaderResetsEveryLeaseToItsFullTtl() {
		long id = grant();
		pass(TTL_MILLIS - 100);
		this.leases.stopLeading();
		pass(5 * TTL_MILLIS);
		this.leases.startLeading(2);
		pass(TTL_MILLIS - 100);
		assertThat(this.expired).isEmpty();
		pass(500);
		assertThat(this.expired).containsExactly(id);
	}

	@Test
	void leaseExpiresOnTimeWhenAnIdleServerTicksLessOften() {
		long id = grant();
		this.time.expectTickAfter(6 * TICK);
		for (int i = 0; i < 2; i++) {
			assertThat(this.expired).isEmpty();
			this.now += 6 * TICK;
			tick();
		}
		assertThat(this.expired).containsExactly(id);
	}

	@Test
	void leaseGrantedBetweenInfrequentTicksGetsItsFullTtl() {
		this.time.expectTickAfter(6 * TICK);
		this.now += 5 * TICK;
		this.time.raiseUpperBound(this.now);
		long id = grant();
		pass(TTL_MILLIS - 100);
		assertThat(this.expired).isEmpty();
		pass(100);
		assertThat(this.expired).containsExactly(id);
	}

	@Test
	void pauseBeforeARenewalIsNotCountedWhenTheServerStartsToRest() {
		long id = grant();
		this.now += 30 * TICK;
		this.time.raiseUpperBound(this.now);
		this.leases.renew(List.of(id));
		this.time.expectTickAfter(50 * TICK);
		pass(TTL_MILLIS - 100);
		assertThat(this.expired).isEmpty();
	}

	@Test
	void endsSoonIsTrueOnlyDuringTheLastSecondOfALease() {
		grant();
		tick();
		assertThat(this.leases.endsSoon()).isFalse();
		pass(200);
		assertThat(this.leases.endsSoon()).isTrue();
		pass(2000);
		assertThat(this.leases.endsSoon()).isFalse();
	}

	@Test
	void pauseOfTheLeadersProcessDoesNotCountTowardTheTtl() {
		grant();
		pass(500);
		this.now += TimeUnit.MINUTES.toNanos(1);
		tick();
		assertThat(this.expired).isEmpty();
		pass(1000);
		assertThat(this.expired).hasSize(1);
	}

	@Test
	void noExpiryIsProposedForALeaseThatWasAlreadyRemoved() {
		long id = grant();
		apply(Command.newBuilder().setLeaseExpire(LeaseExpire.newBuilder().addLeaseIds(id)).build());
		pass(3 * TTL_MILLIS);
		assertThat(this.expired).isEmpty();
	}

	@Test
	void leaseThatWasRevokedIsNotRenewed() {
		long id = grant();
		assertThat(this.leases.renew(List.of(id))).containsExactly(TTL_MILLIS);
		apply(Command.newBuilder().setLeaseExpire(LeaseExpire.newBuilder().addLeaseIds(id)).build());
		assertThat(this.leases.renew(List.of(id))).containsExactly(0L);
	}

	@Test
	void revokedLeasesAreForgottenBeforeTheirDeadlines() {
		List<Long> revoked = Stream.generate(this::grant).limit(10).toList();
		pass(TTL_MILLIS / 2);
		long remaining = grant();
		for (long id : revoked) {
			apply(Command.newBuilder().setLeaseRevoke(LeaseRevoke.newBuilder().setLeaseId(id)).build());
		}
		pass(TTL_MILLIS / 10);
		assertThat(this.leases.deadlineCount()).isOne();
		pass(2 * TTL_MILLIS);
		assertThat(this.expired).containsExactly(remaining);
	}

	@Test
	void expiryIsRetriedIfProposingItThrows() {
		long id = grant();
		this.expire = (ids) -> {
			throw new IllegalStateException("the log is full");
		};
		pass(TTL_MILLIS + 300);
		assertThat(this.expired).isEmpty();
		this.expire = this.expired::addAll;
		pass(200);
		assertThat(this.expired).containsExactly(id);
	}

}
