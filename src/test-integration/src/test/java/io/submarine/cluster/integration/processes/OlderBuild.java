package io.submarine.cluster.integration.processes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.api.Assumptions;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The sample as an earlier commit built it, with the library and the dependencies of
 * then.
 */
public final class OlderBuild {

	private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

	private static final Duration LIMIT = Duration.ofMinutes(15);

	private OlderBuild() {
	}

	/**
	 * Builds a commit, unless that has been done. Skips the test if the commit is
	 * missing.
	 * @param commit its full id
	 * @return the command that runs its sample
	 * @throws IOException if a file cannot be written
	 */
	public static List<String> command(String commit) throws IOException {
		Path folder = Files.createDirectories(Path.of("target/older-builds", commit).toAbsolutePath());
		Path jar = folder.resolve("sample-app.jar");
		if (!Files.exists(jar)) {
			Assumptions.assumeTrue(
					Files.exists(ROOT.resolve(".git"))
							&& run(folder, "git", "-C", ROOT.toString(), "cat-file", "-e", commit),
					"the older build needs a git clone with commit " + commit);
			System.out.println("Building commit " + commit + " in " + folder);
			String home = System.getProperty("maven.home");
			assertThat(run(folder, "git", "-C", ROOT.toString(), "archive", "--output", folder + "/source.tar", commit)
					&& run(folder, "tar", "-xf", "source.tar")
					&& run(folder, (home != null) ? home + "/bin/mvn" : "mvn", "--batch-mode", "-Dmaven.test.skip",
							"-Dspring-javaformat.skip", "-Dcyclonedx.skip", "-pl", "sample-app", "-am", "package"))
				.as("the build has succeeded, see %s/build.log", folder)
				.isTrue();
			Files.move(folder.resolve("sample-app/target/sample-app.jar"), jar);
		}
		return Stream.concat(Jvm.java().stream(), Stream.of("-jar", jar.toString(), "--server.port=0")).toList();
	}

	private static boolean run(Path folder, String... command) {
		return OwnedProcess.start(List.of(command), folder, folder.resolve("build.log")).awaitEnd(LIMIT).orElse(1) == 0;
	}

}
