package io.submarine.cluster.internal.server.sql;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.Test;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.internal.client.lease.LeaseCommands;
import io.submarine.cluster.internal.lock.LockRequest;
import io.submarine.cluster.internal.sqllog.InMemoryDatabase;
import io.submarine.cluster.internal.sqllog.LogStore;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that load slows an instance down, but costs it no lease. */
class LoadTests extends LogTestSupport {

	private final LogInstance other = start("a");

	private final LogInstance loaded = start("b");

	@Test
	void largeRowsAreFetchedInPagesWithinTheBudget() {
		for (int i = 0; i < 250; i++) {
			await(this.other.entries.put("k" + i, new byte[20_000]));
		}
		LogInstance late = start("c");
		assertThat(late.has("k249")).isTrue();
		assertThat(late.store.fetchedBytes()).hasSize(3).allMatch((bytes) -> bytes <= LogStore.PAGE_BYTES);
	}

	@Test
	void instanceKeepsItsLockWithoutALapseWhileItIsBehind() {
		LockRequest holder = acquire(this.loaded);
		LockRequest waiter = this.other.lock();
		whileBehind(() -> {
			assertHeldFor(60, holder);
			assertThat(this.loaded.server.view().status()).isEqualTo(ClusterStatus.UNAVAILABLE);
		});
		assertHeldFor(10, holder);
		assertThat(waiter.result()).isNotDone();
		assertThat(await(this.loaded.entries.increment("n", 1))).isOne();
	}

	@Test
	void instanceThatIsBehindDoesNotTrustALeaseThatExpiredDuringItsPause() {
		LockRequest holder = acquire(this.loaded);
		LockRequest waiter = this.other.lock();
		whileBehind(() -> {
			advance(3);
			this.loaded.scheduler.pause(Duration.ofSeconds(12));
			await(12, () -> LogInstance.isHeld(waiter));
			assertNotHeldFor(20, holder);
		});
		assertNotHeldFor(5, holder);
	}

	@Test
	void instanceThatIsBehindDoesNotTrustALeaseThatExpiredWhileItsMachineWasSuspended() {
		LockRequest holder = acquire(this.loaded);
		LockRequest waiter = this.other.lock();
		whileBehind(() -> {
			advance(3);
			this.loaded.scheduler.sleep(Duration.ofSeconds(12));
			await(12, () -> LogInstance.isHeld(waiter));
			assertNotHeldFor(20, holder);
		});
	}

	/** A lock would hide a wrong confirmation, because its first lapse is final. */
	@Test
	void instanceThatIsBehindDoesNotConfirmALeaseThatExpiredDuringItsPause() {
		long lease = await(
				this.loaded.client.write("grant", LeaseCommands.grant(Duration.ofSeconds(9)), LogInstance.TIMEOUT))
			.getLease()
			.getId();
		// The renewals of this lock cause the append that falls behind.
		acquire(this.loaded);
		whileBehind(() -> {
			assertThat(await(renew(lease))).containsExactly(9_000L);
			this.loaded.scheduler.pause(Duration.ofSeconds(12));
			advance(13);
			assertThat(state(this.other).leaseTtlMillis(lease)).isZero();
			CompletableFuture<List<Long>> renewal = renew(lease);
			advance(3);
			assertThat(renewal).isNotDone();
		});
		assertThat(await(renew(lease))).containsExactly(0L);
	}

	@Test
	void instanceThatIsBehindDoesNotTrustALeaseThatARestoreHasRemoved() {
		InMemoryDatabase.Tables backup = this.database.backup();
		LockRequest holder = acquire(this.loaded);
		whileBehind(() -> {
			advance(3);
			this.database.restore(backup);
			advance(6);
			assertNotHeldFor(10, holder);
		});
	}

	@Test
	void rowIsNotAnnouncedAfterASlowAppend() {
		await(this.loaded.put("session"));
		advance(1);
		this.loaded.store.duringNextAppend(() -> this.time.advance(Duration.ofMillis(400)));
		await(this.loaded.put("first"));
		long before = this.loaded.store.announcements();
		this.loaded.store.duringNextAppend(() -> this.time.advance(Duration.ofMillis(400)));
		await(this.loaded.put("slow"));
		advance(1);
		assertThat(this.other.has("slow")).isTrue();
		assertThat(this.loaded.store.announcements()).isEqualTo(before);
		await(this.loaded.put("fast"));
		advance(1);
		assertThat(this.loaded.store.announcements()).isEqualTo(before + 1);
	}

	@Test
	void largeWritePausesAfterASlowOneWhileSmallWritesDoNot() {
		await(this.loaded.put("session"));
		this.loaded.store.duringNextAppend(() -> this.time.advance(Duration.ofSeconds(2)));
		await(this.loaded.entries.put("slow", new byte[90_000]));
		Duration begun = this.time.elapsed();
		await(this.loaded.put("small"));
		assertThat(this.time.elapsed()).isEqualTo(begun);
		await(this.loaded.entries.put("paused", new byte[90_000]));
		await(this.loaded.entries.put("prompt", new byte[90_000]));
		assertThat(this.time.elapsed().minus(begun)).isEqualTo(Duration.ofSeconds(1));
	}

	/** Runs the action while an append of the instance is waiting to see its row. */
	private void whileBehind(Runnable action) {
		CompletableFuture<Void> done = new CompletableFuture<>();
		this.loaded.store.duringNextCatchUp(() -> done.completeAsync(() -> {
			action.run();
			return null;
		}, Runnable::run));
		await(done);
	}

	private CompletableFuture<List<Long>> renew(long lease) {
		return this.loaded.client.keepAlive(List.of(lease), LogInstance.TIMEOUT);
	}

	private void assertHeldFor(int seconds, LockRequest request) {
		assertThat(this.time.advance(Duration.ofSeconds(seconds), () -> !LogInstance.isHeld(request))).as("lapses")
			.isFalse();
	}

	private void assertNotHeldFor(int seconds, LockRequest request) {
		assertThat(this.time.advance(Duration.ofSeconds(seconds),
				() -> !this.loaded.scheduler.isPaused() && LogInstance.isHeld(request)))
			.as("is held")
			.isFalse();
	}

}
