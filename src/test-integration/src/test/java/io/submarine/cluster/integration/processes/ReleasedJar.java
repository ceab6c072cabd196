package io.submarine.cluster.integration.processes;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The jar of the sample application of an earlier release.
 *
 * @param path the absolute path of the jar
 */
public record ReleasedJar(Path path) {

	/** The system property that contains the paths of the jars, separated by commas. */
	public static final String PROPERTY = "upgrade.from";

	/** The reason for skipping a test if the property is not set. */
	public static final String MISSING = "needs -Dupgrade.from=$(.ci/earlier-builds)";

	/** The factory method for a parameterized test that runs with every release. */
	public static final String ALL = "io.submarine.cluster.integration.processes.ReleasedJar#all";

	public ReleasedJar {
		assertThat(path).as(PROPERTY).isAbsolute().isRegularFile();
	}

	/** Returns the releases that the system property names. */
	public static List<ReleasedJar> all() {
		return Stream.of(System.getProperty(PROPERTY).split(",", -1)).map(Path::of).map(ReleasedJar::new).toList();
	}

	/** Returns the last release that the system property names. */
	public static ReleasedJar newest() {
		return all().getLast();
	}

	@Override
	public String toString() {
		return this.path.getFileName().toString().replace(".jar", "");
	}

}
