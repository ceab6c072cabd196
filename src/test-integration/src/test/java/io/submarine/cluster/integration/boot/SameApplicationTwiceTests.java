package io.submarine.cluster.integration.boot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.integration.processes.Jvm;
import io.submarine.cluster.integration.processes.OwnedProcess;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A developer starts the same application a second time while the first one runs. */
class SameApplicationTwiceTests {

	private static final Duration LIMIT = Duration.ofMinutes(1);

	@Test
	void secondProcessFailsToStartAndLeavesTheDataOfTheFirst(@TempDir Path folder) throws IOException {
		Path log = folder.resolve("first.log");
		OwnedProcess first = OwnedProcess.start(command(folder, "stay"), folder, log);
		await().atMost(LIMIT).until(() -> !first.isAlive() || Files.readString(log).contains(CountingApplication.RUNS));
		Path second = folder.resolve("second.log");
		assertThat(OwnedProcess.start(command(folder, "end"), folder, second).awaitEnd(LIMIT)).hasValue(1);
		assertThat(Files.readString(second)).contains("Another instance of this application", "submarine.server.addr");
		first.kill();
		assertThat(OwnedProcess.start(command(folder, "end"), folder, folder.resolve("third.log")).awaitEnd(LIMIT))
			.as("starts that are kept")
			.hasValue(CountingApplication.MORE + 2);
	}

	private static List<String> command(Path home, String what) {
		// As in an IDE, the classes must not come from a jar.
		List<String> command = new ArrayList<>(Jvm.command(CountingApplication.class, what));
		command.add(1, "-Duser.home=" + home);
		return command;
	}

	/**
	 * Increments a startup counter in the cluster and exits with {@link #MORE} plus the
	 * count.
	 */
	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	public static class CountingApplication {

		static final String RUNS = "it runs";

		/**
		 * Added to the exit code to distinguish it from 1, which indicates a startup
		 * failure.
		 */
		static final int MORE = 10;

		public static void main(String[] arguments) throws InterruptedException {
			int starts;
			try (ConfigurableApplicationContext context = new SpringApplicationBuilder(CountingApplication.class)
				.web(WebApplicationType.NONE)
				.run()) {
				starts = context.getBean(ClusterMetadataOperations.class)
					.update("starts", Integer.class, (before) -> (before != null) ? before + 1 : 1)
					.value();
				if (arguments[0].equals("stay")) {
					System.out.println(RUNS);
					Thread.currentThread().join();
				}
			}
			System.exit(MORE + starts);
		}

	}

}
