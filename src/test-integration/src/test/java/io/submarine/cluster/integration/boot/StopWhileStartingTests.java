package io.submarine.cluster.integration.boot;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.autoconfigure.ClusterAutoConfiguration;
import io.submarine.cluster.integration.processes.Jvm;
import io.submarine.cluster.integration.processes.OwnedProcess;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class StopWhileStartingTests {

	private static final Duration LIMIT = Duration.ofMinutes(1);

	@Test
	void serverThatIsWaitingForAQuorumExitsOnSigterm(@TempDir Path folder) {
		var ports = FreePorts.next(2);
		String self = "127.0.0.1:" + ports.get(0);
		Path log = folder.resolve("log");
		OwnedProcess server = OwnedProcess.start(Jvm.command(ProcessedApplication.class,
				"--submarine.server.addr=%s,127.0.0.1:%s".formatted(self, ports.get(1)),
				"--submarine.cluster.self=" + self, "--submarine.cluster.await-quorum=10m",
				"--submarine.cluster.data-dir=" + folder.resolve("data")), folder, log);
		try {
			await().atMost(LIMIT).until(() -> Files.readString(log).contains("is server " + self));
			assertThat(server.terminate(LIMIT)).isTrue();
			assertThat(log).content().contains("was stopped while it was waiting for a Raft leader");
		}
		finally {
			server.kill();
		}
	}

	@Test
	void beanThatIsWaitingForAnAsynchronousCallExitsOnSigterm(@TempDir Path folder) {
		Path log = folder.resolve("log");
		OwnedProcess client = OwnedProcess
			.start(Jvm.command(WaitingApplication.class, "--submarine.server.addr=127.0.0.1:" + FreePorts.next(),
					"--submarine.cluster.role=client", "--submarine.cluster.startup-timeout=10m"), folder, log);
		try {
			await().atMost(LIMIT).until(() -> Files.readString(log).contains(WaitingApplication.WAITING));
			assertThat(client.terminate(LIMIT)).isTrue();
			assertThat(log).content().contains("the cluster client was stopped");
		}
		finally {
			client.kill();
		}
	}

	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration(ClusterAutoConfiguration.class)
	public static class WaitingApplication {

		static final String WAITING = "the bean is waiting";

		public static void main(String[] arguments) {
			new SpringApplicationBuilder(WaitingApplication.class).web(WebApplicationType.NONE).run(arguments);
		}

		@Bean
		Object firstEntry(Cluster cluster) throws Exception {
			CompletableFuture<?> written = cluster.metadata().async().put("first", 1);
			System.out.println(WAITING);
			// If this wait had no timeout, Spring would abandon the thread after 110 ms,
			// and the JVM would exit whether or not the library has failed the call.
			return written.get(10, TimeUnit.MINUTES);
		}

	}

}
