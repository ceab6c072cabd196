package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;

import io.submarine.cluster.internal.server.CheckedProperties;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.server.ServerStartException.Problem;
import io.submarine.cluster.internal.server.StoredServer;
import io.submarine.cluster.internal.support.file.DurableFile;
import org.jspecify.annotations.Nullable;

/**
 * The file that records which environment ({@code submarine.cluster.environment}) the
 * data in a data directory belongs to.
 */
public final class EnvironmentFile {

	static final String NAME = "environment";

	private EnvironmentFile() {
	}

	/**
	 * Fails if the data belongs to an environment other than the configured one. Data
	 * without a recorded environment is accepted in any environment.
	 */
	public static void check(Path directory, @Nullable String configured) {
		Path file = directory.resolve(NAME);
		if (!Files.exists(file)
				|| StoredServer.read(directory).filter((server) -> !server.voters().isEmpty()).isEmpty()) {
			return;
		}
		String stored = CheckedProperties.read(file).get(NAME);
		if (!Objects.equals(stored, configured)) {
			throw new ServerStartException(Problem.WRONG_ENVIRONMENT,
					"%s records that the data belongs to the environment '%s', but this instance %s".formatted(file,
							stored, (configured != null) ? "is configured for '%s'".formatted(configured)
									: "has no environment configured"));
		}
	}

	/**
	 * Records the configured environment, or deletes the file if none is configured. Call
	 * this method only after the data directory has passed all checks.
	 */
	public static void write(Path directory, @Nullable String configured) {
		try {
			if (configured != null) {
				CheckedProperties.write(directory.resolve(NAME), Map.of(NAME, configured));
			}
			else {
				DurableFile.delete(directory.resolve(NAME));
			}
		}
		catch (IOException ex) {
			throw ServerStartException.directoryUnusable(directory, "writing to the directory failed with " + ex, ex);
		}
	}

}
