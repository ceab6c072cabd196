package io.submarine.cluster.integration.processes;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** Builds command lines that run an earlier release, using the jar of its sample. */
public final class ReleasedJar {

	/** The system property that contains the path of the jar. */
	public static final String PROPERTY = "upgrade.from";

	/** The reason for skipping a test if the property is not set. */
	public static final String MISSING = "needs -Dupgrade.from=<the sample's jar of a release>";

	private ReleasedJar() {
	}

	/** Returns the command that runs the released sample. */
	public static List<String> sample() {
		return java("-jar", path().toString(), "--server.port=0");
	}

	/**
	 * Extracts the released libraries into an empty directory, and returns the command
	 * that runs a class of this module with only those libraries. The class must not call
	 * methods that the release lacks.
	 */
	public static List<String> command(Class<?> main, Path directory) throws IOException, URISyntaxException {
		try (FileSystem jar = FileSystems.newFileSystem(path());
				Stream<Path> libraries = Files.list(jar.getPath("BOOT-INF/lib"))) {
			for (Path library : libraries.toList()) {
				Files.copy(library, directory.resolve(library.getFileName().toString()));
			}
		}
		Path classes = Path.of(main.getProtectionDomain().getCodeSource().getLocation().toURI());
		return java("-cp", classes + File.pathSeparator + directory + File.separator + "*", main.getName());
	}

	private static Path path() {
		Path jar = Path.of(System.getProperty(PROPERTY)).toAbsolutePath();
		assertThat(jar).as(PROPERTY).isRegularFile();
		return jar;
	}

	private static List<String> java(String... arguments) {
		return Stream.concat(Jvm.java().stream(), Stream.of(arguments)).toList();
	}

}
