package io.submarine.cluster.integration.boot;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.integration.boot.SameApplicationTwiceTests.CountingApplication;
import io.submarine.cluster.integration.processes.Jvm;
import io.submarine.cluster.integration.processes.OwnedProcess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.TestContextManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Runs an application's tests in two JVMs while the application itself is also running.
 */
class ParallelTestsTests {

	private static final Duration LIMIT = Duration.ofMinutes(1);

	private static final String PASSED = "the test has a cluster of its own";

	@Test
	void concurrentSpringBootTestsUseIsolatedClustersAndNeverContactProduction(@TempDir Path folder)
			throws IOException {
		List<OwnedProcess> processes = new ArrayList<>();
		try (ServerSocketChannel production = ServerSocketChannel.open()) {
			production.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).configureBlocking(false);
			Files.writeString(folder.resolve("application.yml"), """
					submarine.server.addr: 127.0.0.1:%s
					submarine.cluster.role: client
					submarine.cluster.data-dir: data
					""".formatted(production.socket().getLocalPort()));
			List<String> application = Jvm.quickCommand(CountingApplication.class, "stay");
			application.addAll(1, List.of("-Dsubmarine.server.addr=single-instance", "-Dsubmarine.cluster.role=auto"));
			List<String> build = Jvm.quickCommand(UsersTest.class);
			build.add(1, "-Djava.io.tmpdir=" + folder);
			for (List<String> command : List.of(application, build, build)) {
				Path log = folder.resolve(processes.size() + ".log");
				String expected = processes.isEmpty() ? CountingApplication.RUNS : PASSED;
				OwnedProcess process = OwnedProcess.start(command, folder, log);
				processes.add(process);
				await().atMost(LIMIT).until(() -> !process.isAlive() || Files.readString(log).contains(expected));
				assertThat(log).content().contains(expected);
			}
			assertThat(processes).allMatch(OwnedProcess::isAlive);
			assertThat(production.accept()).as("a connection to production").isNull();
		}
		finally {
			processes.forEach(OwnedProcess::kill);
		}
	}

	@SpringBootTest(classes = CountingApplication.class, webEnvironment = SpringBootTest.WebEnvironment.NONE)
	public static class UsersTest {

		public static void main(String[] arguments) throws InterruptedException {
			Cluster cluster = new TestContextManager(UsersTest.class).getTestContext()
				.getApplicationContext()
				.getBean(Cluster.class);
			assertThat(cluster.metadata().putIfAbsent("starts", 1)).isTrue();
			assertThat(cluster.locks().tryAcquire("import", Duration.ZERO)).isNotNull();
			System.out.println(PASSED);
			Thread.currentThread().join();
		}

	}

}
