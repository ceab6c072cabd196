package io.submarine.cluster.internal.transport;

import java.net.URI;
import java.util.concurrent.CompletableFuture;

import io.grpc.NameResolver;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.submarine.cluster.ServerAddress;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class EventLoopsTests {

	@Test
	void loopsOutlastAChannelThatBeginsToConnectDuringTheStop() throws InterruptedException {
		EventLoops loops = new EventLoops(1);
		CompletableFuture<Void> connecting = new CompletableFuture<>();
		CompletableFuture<Void> connected = new CompletableFuture<>();
		URI target = URI.create(ServerNameResolver.target(new ServerAddress("127.0.0.1", 1)));
		NameResolverRegistry.getDefaultRegistry()
			.getProviderForScheme(target.getScheme())
			.newNameResolver(target, null)
			.start(new NameResolver.Listener2() {

				@Override
				public void onResult(NameResolver.ResolutionResult result) {
					connecting.complete(null);
					connected.join();
				}

				@Override
				public void onError(Status error) {
					connecting.completeExceptionally(error.asException());
				}

			});
		Thread stop = new Thread(loops::close);
		try {
			connecting.join();
			stop.start();
			await().until(() -> stop.getState() == Thread.State.TIMED_WAITING || !stop.isAlive());
			assertThat(loops.group().isShuttingDown()).isFalse();
		}
		finally {
			connected.complete(null);
		}
		stop.join();
		assertThat(loops.group().isShuttingDown()).isTrue();
	}

}
