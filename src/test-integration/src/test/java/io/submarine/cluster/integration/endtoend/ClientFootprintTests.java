package io.submarine.cluster.integration.endtoend;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.SharedCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Verifies that a client uses far fewer resources than a server. */
@ExtendWith(SharedCluster.class)
class ClientFootprintTests {

	private static final int THREADS = 9;

	private static final long HEAP = 24 << 20;

	private static final Duration LIMIT = Duration.ofMinutes(2);

	private final ClusterProcesses cluster;

	ClientFootprintTests(ClusterProcesses cluster) {
		this.cluster = cluster;
	}

	@Test
	void clientStaysWithinThreadAndHeapLimitsLoadsNoServerClassesAndWritesNoFiles(@TempDir Path folder)
			throws IOException {
		Path temporary = Files.createDirectory(folder.resolve("tmp"));
		Path home = Files.createDirectory(folder.resolve("home"));
		Path classes = folder.resolve("classes");
		String options = "-Xlog:class+load:file=%s -Djava.io.tmpdir=%s -Duser.home=%s".formatted(classes, temporary,
				home);
		this.cluster.startClient(List.of("env", "JAVA_TOOL_OPTIONS=" + options), ClientMain.class, "client")
			.awaitEnd(LIMIT);
		List<String> threads = List.of(printed(ClientMain.THREADS).split(","));
		long heap = Long.parseLong(printed(ClientMain.HEAP));
		System.out.println("A client has %s threads, %s, and %s KiB of live heap, of %s bytes in its process"
			.formatted(threads.size(), threads, heap >> 10, printed(ClientMain.ALL_HEAP)));
		assertThat(printed(ClientMain.OPEN)).isEqualTo("true");
		assertThat(threads).hasSizeBetween(1, THREADS);
		assertThat(heap).isBetween(1L, HEAP);
		List<String> loaded = Files.readAllLines(classes);
		assertThat(loaded)
			.anyMatch((line) -> line.contains("io.submarine.cluster.internal.client.RoutedClusterClient"));
		// JRaft interfaces that appear in bean signatures may be loaded, but its node and
		// storage classes must not be.
		assertThat(loaded.stream().filter(ClientFootprintTests::isOfAServer)).isEmpty();
		assertThat(files(home)).isEmpty();
		assertThat(files(temporary)).isEmpty();
	}

	private static boolean isOfAServer(String line) {
		return line.contains(" com.alipay.sofa.jraft.core.") || line.contains(" com.alipay.sofa.jraft.storage.")
				|| line.contains(" io.submarine.cluster.internal.server.replicated.ServerRuntime ");
	}

	private String printed(String title) throws IOException {
		List<String> lines = Files.readAllLines(this.cluster.clientLog("client"));
		return lines.stream()
			.filter((line) -> line.startsWith(title))
			.map((line) -> line.substring(title.length()))
			.findFirst()
			.orElseThrow(() -> new AssertionError("the client said no %s: %s".formatted(title,
					String.join("\n", lines.subList(Math.max(0, lines.size() - 60), lines.size())))));
	}

	private static List<Path> files(Path folder) throws IOException {
		try (Stream<Path> files = Files.walk(folder)) {
			return files.filter(Files::isRegularFile).toList();
		}
	}

}
