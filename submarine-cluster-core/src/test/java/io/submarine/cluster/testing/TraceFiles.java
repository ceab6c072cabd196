package io.submarine.cluster.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The files in which a test has recorded its commands and their output. After an
 * intentional change, you can regenerate them with {@code -Dtraces.rewrite=true} and
 * review the diff.
 *
 * @param folder the directory of the files
 */
public record TraceFiles(Path folder) {

	/** Returns the files in the resource directory {@code traces} of a test's package. */
	public static TraceFiles of(Class<?> test) {
		return new TraceFiles(Path.of("src/test/resources", test.getPackageName().replace('.', '/'), "traces"));
	}

	public List<String> names() throws IOException {
		try (Stream<Path> files = Files.list(this.folder)) {
			return files.map((file) -> file.getFileName().toString()).sorted().toList();
		}
	}

	public List<String> read(String name) throws IOException {
		return Files.readAllLines(this.folder.resolve(name));
	}

	/** Asserts that a file contains the given lines, or rewrites the file on request. */
	public void verify(String name, List<String> played) throws IOException {
		if (Boolean.getBoolean("traces.rewrite")) {
			Files.write(this.folder.resolve(name), played);
		}
		else {
			assertThat(String.join("\n", played)).isEqualTo(String.join("\n", read(name)));
		}
	}

}
