package io.submarine.cluster.internal.setup;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class GeneratedSecretTests {

	@Test
	void instancesThatStartTogetherGetTheSameValidSecret(@TempDir Path home) throws Exception {
		ExecutorService threads = Executors.newFixedThreadPool(8);
		try {
			CyclicBarrier together = new CyclicBarrier(8);
			Callable<String> start = () -> {
				together.await();
				return Files.readString(GeneratedSecret.in(home.resolve("missing/directory")));
			};
			List<Future<String>> secrets = threads.invokeAll(Collections.nCopies(8, start));
			String stored = Files.readString(home.resolve("missing/directory/secret"));
			for (Future<String> secret : secrets) {
				assertThat(secret.get()).isEqualTo(stored);
			}
			assertThat(SecretFormat.problem(stored)).isNull();
			assertThat(Files.readString(GeneratedSecret.in(home))).isNotEqualTo(stored);
		}
		finally {
			threads.shutdownNow();
		}
	}

}
