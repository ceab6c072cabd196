package io.submarine.cluster.integration.processes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.api.extension.ExtensionContext;

import org.springframework.util.FileSystemUtils;

/**
 * The folder of one test with the data and logs of its processes. Removed at the end;
 * after a failure the logs are kept under {@code target/faults}.
 *
 * @param path where it is
 * @param kept where logs go that are kept
 */
public record TestFolder(Path path, Path kept) {

	static TestFolder none() {
		return new TestFolder(Path.of(""), Path.of(""));
	}

	/**
	 * Creates the folder of a test.
	 * @param context the test
	 * @return the folder
	 */
	public static TestFolder create(ExtensionContext context) {
		return create(name(context));
	}

	/**
	 * Makes one for a test that runs in another process.
	 * @param test its name
	 * @return the folder
	 */
	public static TestFolder create(String test) {
		try {
			return new TestFolder(Files.createTempDirectory("faults"), keptFor(test));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static String name(ExtensionContext context) {
		return context.getRequiredTestClass().getSimpleName() + "." + context.getRequiredTestMethod().getName();
	}

	private static Path keptFor(String test) {
		return Path.of("target/faults").resolve(test);
	}

	/**
	 * Deletes the folder.
	 * @param keepLogs whether logs are of interest
	 */
	public void close(boolean keepLogs) {
		try {
			if (keepLogs) {
				Files.createDirectories(this.kept);
				for (Path log : logs()) {
					Files.move(log, this.kept.resolve(log.getFileName()), StandardCopyOption.REPLACE_EXISTING);
				}
			}
			FileSystemUtils.deleteRecursively(this.path);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Returns the same directory, but keeps its logs under the name of the given test.
	 */
	TestFolder forTest(ExtensionContext context) {
		return new TestFolder(this.path, keptFor(name(context)));
	}

	private List<Path> logs() throws IOException {
		try (Stream<Path> files = Files.list(this.path)) {
			return files.filter((file) -> file.toString().endsWith(".log")).toList();
		}
	}

}
