package io.submarine.cluster.internal.transport;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.internal.support.concurrent.ThreadShortage;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class EventLoopsTests {

	@Test
	void eventLoopThatIsFirstUsedDuringAThreadShortageRunsItsTaskAfterward() {
		ThreadShortage shortage = new ThreadShortage();
		try (EventLoops loops = new EventLoops(1, shortage)) {
			CompletableFuture<String> ran = CompletableFuture.supplyAsync(() -> "ran", loops.next());
			shortage.end();
			assertThat(ran).succeedsWithin(Duration.ofSeconds(30));
		}
	}

}
