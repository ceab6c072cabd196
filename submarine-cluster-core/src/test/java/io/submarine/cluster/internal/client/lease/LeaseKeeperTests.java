package io.submarine.cluster.internal.client.lease;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.internal.client.lease.LeaseKeeper.Loss;
import io.submarine.cluster.internal.client.lease.LeaseKeeper.Policy;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link LeaseKeeper} when a new leader announces a shorter trusted period. */
class LeaseKeeperTests {

	private final SimulatedScheduler time = new SimulatedScheduler();

	private final List<Loss> losses = new ArrayList<>();

	private Duration trusted = Duration.ofSeconds(40);

	private boolean reachable = true;

	private final LeaseKeeper keeper = new LeaseKeeper(1, this.time.now(),
			new Policy((wallMillis) -> this.trusted.toNanos() / 4, () -> this.trusted, true),
			this.time.newLoop("leases"), (timeout, held) -> renew(), this.losses::add);

	@Test
	void leaseIsRenewedInTimeAfterItsValidityPeriodIsShortened() {
		this.keeper.start();
		this.time.advance(Duration.ofMinutes(1));
		assertThat(this.keeper.isHeld()).isTrue();
	}

	@Test
	void unrenewedLeaseIsReportedLostWhenItsShortenedValidityPeriodExpires() {
		this.keeper.start();
		this.time.advance(Duration.ofMillis(10_100));
		this.reachable = false;
		this.time.advance(Duration.ofMillis(5_800));
		assertThat(this.losses).isEmpty();
		this.time.advance(Duration.ofMillis(200));
		assertThat(this.losses).containsExactly(Loss.UNCONFIRMED);
	}

	private CompletableFuture<Long> renew() {
		this.trusted = Duration.ofSeconds(6);
		return this.reachable ? CompletableFuture.completedFuture(60_000L) : new CompletableFuture<>();
	}

}
