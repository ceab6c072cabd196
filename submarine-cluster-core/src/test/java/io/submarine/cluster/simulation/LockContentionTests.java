package io.submarine.cluster.simulation;

import java.time.Duration;
import java.util.List;

import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.lock.LockRequest;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.argThat;
import static org.mockito.Mockito.clearInvocations;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.spy;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;

class LockContentionTests {

	private final SimulatedScheduler time = new SimulatedScheduler(1);

	private final SimulatedCluster cluster = new SimulatedCluster(this.time, FormatLevel.NEWEST,
			new History(this.time));

	@Test
	void lockIsHandedOverWithoutTheChangeFeedAfterAShortWait() {
		RoutedClusterClient waiting = spy(client("waiter"));
		LockRequest holder = request(client("holder"));
		this.time.advance(Duration.ofSeconds(2));
		assertThat(holder.result()).isCompleted();
		LockRequest waiter = request(waiting);
		this.time.advance(Duration.ofMillis(150));
		assertThat(waiter.result()).isNotDone();
		holder.end();
		this.time.advance(Duration.ofMillis(50));
		assertThat(waiter.result()).isCompleted();
		verify(waiting, never()).feed(any(), any());
	}

	@Test
	void freeLockIsAcquiredWithoutARead() {
		RoutedClusterClient client = spy(client("holder"));
		TicketLocks locks = locks(client);
		var _ = new LockRequest(locks, "x/first", true);
		this.time.advance(Duration.ofSeconds(2));
		clearInvocations(client);
		LockRequest holder = new LockRequest(locks, "x", true);
		this.time.advance(Duration.ofSeconds(2));
		assertThat(holder.result().getNow(null).isHeld()).isTrue();
		verify(client, never()).queryLeader(any(), any(), any());
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 1 })
	void takenLockIsNotGrantedRegardlessOfTheOrderOfTheTicketKeys(int holding) {
		List<TicketLocks> instances = List.of(locks(client("a")), locks(client("b")));
		for (TicketLocks locks : instances) {
			var _ = new LockRequest(locks, "first", true);
			this.time.advance(Duration.ofSeconds(2));
		}
		LockRequest holder = new LockRequest(instances.get(holding), "x", true);
		this.time.advance(Duration.ofSeconds(2));
		LockRequest waiter = new LockRequest(instances.get(1 - holding), "x", true);
		this.time.advance(Duration.ofSeconds(2));
		assertThat(waiter.result()).isNotDone();
		holder.end();
		this.time.advance(Duration.ofSeconds(2));
		assertThat(waiter.result().getNow(null).token()).isGreaterThan(holder.result().join().token());
	}

	@Test
	void numberOfDelayedQueriesIsLimited() {
		RoutedClusterClient waiting = spy(client("waiter"));
		for (TicketLocks locks : List.of(locks(client("holder")), locks(waiting))) {
			for (int i = 0; i < 70; i++) {
				var _ = new LockRequest(locks, "lock-" + i, true);
				// The simulated leader accepts only a few writes at a time.
				this.time.advance(Duration.ofMillis(2));
			}
			this.time.advance(Duration.ofSeconds(2));
		}
		verify(waiting, times(64)).queryLeader(any(), argThat((query) -> !query.getAwaitDeletion().isEmpty()), any());
	}

	private static LockRequest request(RoutedClusterClient client) {
		return new LockRequest(locks(client), "x", true);
	}

	private static TicketLocks locks(RoutedClusterClient client) {
		return new TicketLocks(client, () -> "instance", LockWorkload.TTL, SimulatedProcess.LIMIT, (event) -> {
		});
	}

	private RoutedClusterClient client(String name) {
		SimulatedScheduler scheduler = this.time.newProcess();
		RoutedClusterClient client = new RoutedClusterClient(
				ClientSettings.of(SimulatedCluster.NAME, name,
						this.cluster.servers.stream().map((server) -> server.address).toList()),
				new SimulatedNetwork(this.cluster, scheduler.newLoop("network"), this.time), null, scheduler);
		client.start();
		return client;
	}

}
