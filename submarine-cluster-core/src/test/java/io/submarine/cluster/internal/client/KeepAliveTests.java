package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class KeepAliveTests {

	private final ScriptedServers servers = new ScriptedServers(3);

	private final RoutedClusterClient client = new RoutedClusterClient(
			ClientSettings.of("flock", "m", this.servers.addresses()), this.servers, null);

	@BeforeEach
	void start() {
		this.client.start();
	}

	@AfterEach
	void stop() {
		this.client.close();
		this.servers.close();
	}

	private long grant(long ttlMillis) {
		Command grant = Command.newBuilder().setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(ttlMillis)).build();
		return this.servers.apply(grant).getLease().getId();
	}

	@Test
	void eachConcurrentRenewalReturnsTheTtlsOfItsOwnLeases() {
		List<Long> leases = LongStream.range(0, 60).mapToObj((i) -> grant(10_000 + i)).toList();
		List<CompletableFuture<List<Long>>> renewals = LongStream.range(0, 20).mapToObj((i) -> {
			int from = (int) i * 3;
			return this.client.keepAlive(leases.subList(from, from + 3), Calls.LIMIT);
		}).toList();
		long ttl = 10_000;
		for (CompletableFuture<List<Long>> renewal : renewals) {
			assertThat(renewal.join()).containsExactly(ttl, ttl + 1, ttl + 2);
			ttl += 3;
		}
	}

	@Test
	void concurrentLeaseRenewalsAreBatched() {
		long lease = grant(10_000);
		// Hold back all responses until the last call, so that the speed of the caller
		// does not matter.
		CompletableFuture<Fault> called = new CompletableFuture<>();
		this.servers.script((server, request) -> request.hasKeepAlive() ? called.join() : Fault.NONE);
		List<CompletableFuture<List<Long>>> renewals = LongStream.range(0, 1_000)
			.mapToObj((i) -> this.client.keepAlive(List.of(lease), Calls.LIMIT))
			.toList();
		called.complete(Fault.NONE);
		renewals.forEach(CompletableFuture::join);
		assertThat(this.servers.keepAlives()).isLessThan(500);
	}

	@Test
	void renewingAnUnknownLeaseReturnsATtlOfZero() {
		assertThat(this.client.keepAlive(List.of(99L), Calls.LIMIT).join()).containsExactly(0L);
	}

	@Test
	void leaseRenewalSucceedsDespiteLostRequestsAndLeaderChanges() {
		long lease = grant(10_000);
		this.servers.elect(1);
		AtomicInteger faults = new AtomicInteger();
		this.servers.script((server, request) -> {
			if (request.hasKeepAlive() && faults.getAndIncrement() < 2) {
				return (faults.get() == 1) ? Fault.REQUEST_LOST : Fault.UNAVAILABLE;
			}
			return Fault.NONE;
		});
		assertThat(this.client.keepAlive(List.of(lease), Calls.LIMIT).join()).containsExactly(10_000L);
		this.servers.elect(2);
		assertThat(this.client.keepAlive(List.of(lease), Calls.LIMIT).join()).containsExactly(10_000L);
	}

	@Test
	void renewingAnEmptyListOfLeasesSucceedsWithoutALeader() {
		this.servers.elect(-1);
		assertThat(this.client.keepAlive(List.of(), Duration.ofSeconds(30)).join()).isEmpty();
	}

}
