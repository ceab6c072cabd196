package io.submarine.cluster.autoconfigure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.Cluster;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.context.annotation.AnnotationConfigApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies which classes a single-instance cluster loads in a new JVM, and in which
 * order.
 */
@Tag("server")
class ServerFootprintTests {

	private static List<String> loaded;

	private static List<String> threads;

	@BeforeAll
	static void runServer(@TempDir Path folder) throws IOException, InterruptedException {
		Path output = folder.resolve("output");
		Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
				"-XX:TieredStopAtLevel=1", "-Xlog:class+load:file=classes:none:filecount=0",
				"-Dsubmarine.cluster.data-dir=data", "-cp", System.getProperty("java.class.path"), Main.class.getName())
			.directory(folder.toFile())
			.redirectErrorStream(true)
			.redirectOutput(output.toFile())
			.start();
		try {
			assertThat(process.waitFor(2, TimeUnit.MINUTES) && process.exitValue() == 0)
				.as("the process succeeds: %s", Files.readString(output))
				.isTrue();
		}
		finally {
			process.destroyForcibly();
		}
		loaded = Files.readAllLines(folder.resolve("classes")).stream().map((line) -> line.split(" ", 2)[0]).toList();
		threads = Files.readAllLines(folder.resolve("threads"));
		assertThat(loaded).contains(Main.class.getName());
	}

	@Test
	void jraftClassesArePreloadedBeforeTheClusterIsCreated() {
		assertThat(loaded.subList(0, loaded.indexOf(EngineSettings.class.getName())))
			.contains("com.alipay.sofa.jraft.core.NodeImpl");
	}

	@Test
	void protobufReflectionAccessorsAreNotLoaded() {
		assertThat(loaded.stream().filter((name) -> name.endsWith("$SingularFieldAccessor"))).isEmpty();
	}

	@Test
	void unusedTopicsStartNoThreadAndNoTimer() {
		assertThat(threads).filteredOn((name) -> name.startsWith("cluster-"))
			.isNotEmpty()
			.allMatch((name) -> name
				.matches("cluster-(client|commit|jobs|registration|service|task|timer|usage|watch).*"));
		assertThat(threads).noneMatch((name) -> name.matches("(?i).*(topic|relay|stomp).*"));
		// The first tick of a sender would load this class.
		assertThat(loaded.stream().filter((name) -> name.endsWith("TopicSender$Destination"))).isEmpty();
	}

	static final class Main {

		public static void main(String[] arguments) throws IOException {
			try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
				context.register(ClusterAutoConfiguration.class);
				context.addBeanFactoryPostProcessor((beans) -> Awaitility.await().forever().until(Main::isPreloaded));
				context.refresh();
				context.getBean(Cluster.class).metadata().put("key", "value");
				Files.write(Path.of("threads"),
						Thread.getAllStackTraces().keySet().stream().map(Thread::getName).toList());
			}
		}

		private static boolean isPreloaded() {
			return Thread.getAllStackTraces()
				.keySet()
				.stream()
				.noneMatch((thread) -> thread.getName().equals("submarine-cluster-preloader"));
		}

	}

}
