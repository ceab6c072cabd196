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
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests a server whose default locale formats numbers with non-ASCII digits. */
class LocaleTests {

	@Test
	void serverKeepsItsDataAcrossARestartInAnArabicLocale(@TempDir Path folder) throws IOException {
		List<String> command = new ArrayList<>(
				Jvm.quickCommand(CountingApplication.class, "--submarine.cluster.data-dir=" + folder.resolve("data"),
						"--submarine.server.addr=[::1]:" + FreePorts.next()));
		command.addAll(1, List.of("-Duser.language=ar", "-Duser.country=EG"));
		for (int starts = 1; starts <= 2; starts++) {
			Path log = folder.resolve("log-" + starts);
			assertThat(OwnedProcess.start(command, folder, log).awaitEnd(Duration.ofMinutes(1)))
				.as(() -> "starts that it counted; it wrote " + text(log))
				.hasValue(starts);
		}
	}

	private static String text(Path log) {
		try {
			return Files.readString(log);
		}
		catch (IOException ex) {
			return ex.toString();
		}
	}

	/**
	 * Increments a startup counter in the cluster and uses the count as its exit code.
	 */
	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	public static class CountingApplication {

		public static void main(String[] arguments) {
			int starts;
			try (ConfigurableApplicationContext context = new SpringApplicationBuilder(CountingApplication.class)
				.web(WebApplicationType.NONE)
				.run(arguments)) {
				starts = context.getBean(ClusterMetadataOperations.class)
					.update("starts", Integer.class, (before) -> (before != null) ? before + 1 : 1)
					.value();
			}
			System.exit(starts);
		}

	}

}
