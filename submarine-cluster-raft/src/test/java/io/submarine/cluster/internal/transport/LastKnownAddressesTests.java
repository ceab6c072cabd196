package io.submarine.cluster.internal.transport;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class LastKnownAddressesTests {

	private static final List<InetAddress> FIRST = List.of(InetAddress.getLoopbackAddress());

	private final SimulatedScheduler time = new SimulatedScheduler();

	private final Queue<Runnable> lookUps = new ArrayDeque<>();

	private List<InetAddress> listed = List.of();

	private final LastKnownAddresses addresses = new LastKnownAddresses((host) -> this.listed, this.lookUps::add,
			this.time);

	@Test
	void hangingLookupsDoNotDelayAnotherHost() {
		CompletableFuture<List<InetAddress>> hanging = new CompletableFuture<>();
		List<InetAddress> found = List.of(InetAddress.getLoopbackAddress());
		LastKnownAddresses resolver = new LastKnownAddresses((host) -> host.equals("healthy") ? found : hanging.join(),
				LastKnownAddresses.THREADS, Scheduler.SYSTEM);
		try {
			for (int i = 0; i < 8; i++) {
				assertThat(resolver.resolve("hanging-" + i)).isNotDone();
			}
			assertThat(resolver.resolve("healthy")).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(found);
		}
		finally {
			hanging.complete(List.of());
		}
	}

	@Test
	void failedLookUpFallsBackToTheLatestSuccessfulResult() throws UnknownHostException {
		List<InetAddress> second = List.of(InetAddress.getByName("127.0.0.2"));
		assertThat(resolveWith(List.of())).isCompletedWithValue(List.of());
		assertThat(resolveWith(FIRST)).isCompletedWithValue(FIRST);
		assertThat(resolveWith(second)).isCompletedWithValue(second);
		assertThat(resolveWith(List.of())).isCompletedWithValue(second);
	}

	@Test
	void cachedAddressesAreUsedWithoutFurtherLookupsWhileASlowLookupIsPending() {
		assertThat(resolveWith(FIRST)).isDone();
		for (int attempt = 0; attempt < 3; attempt++) {
			CompletableFuture<List<InetAddress>> result = this.addresses.resolve("shop-1");
			this.time.advance(Duration.ofSeconds(1));
			assertThat(result).isCompletedWithValue(FIRST);
		}
		assertThat(this.lookUps).hasSize(1);
	}

	private CompletableFuture<List<InetAddress>> resolveWith(List<InetAddress> response) {
		this.listed = response;
		CompletableFuture<List<InetAddress>> result = this.addresses.resolve("shop-1");
		this.lookUps.remove().run();
		return result;
	}

}
