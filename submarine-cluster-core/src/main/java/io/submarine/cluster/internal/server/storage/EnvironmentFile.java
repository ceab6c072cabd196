package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;

import io.submarine.cluster.internal.server.storage.ServerStartException.Problem;
import org.jspecify.annotations.Nullable;

/** The file that names the environment to which the data of a directory belongs. */
public final class EnvironmentFile {

	static final String NAME = "environment";

	private EnvironmentFile() {
	}

	/** Rejects data of another environment. Data without a name takes any. */
	public static void check(Path directory, @Nullable String configured) {
		Path file = directory.resolve(NAME);
		if (!Files.exists(file)
				|| StoredServer.read(directory).filter((server) -> !server.voters().isEmpty()).isEmpty()) {
			return;
		}
		String stored = CheckedProperties.read(file).get(NAME);
		if (!Objects.equals(stored, configured)) {
			throw new ServerStartException(
					Problem.WRONG_ENVIRONMENT, "%s: the data belongs to the environment '%s', but this process %s"
						.formatted(file, stored, (configured != null) ? "to '%s'".formatted(configured) : "names none"),
					null);
		}
	}

	/** Stores the name, once the directory has passed all checks. */
	public static void write(Path directory, @Nullable String configured) {
		try {
			if (configured != null) {
				CheckedProperties.write(directory.resolve(NAME), Map.of(NAME, configured));
			}
			else {
				Files.deleteIfExists(directory.resolve(NAME));
			}
		}
		catch (IOException ex) {
			throw ServerStartException.directoryUnusable(directory, "it cannot be written: " + ex, ex);
		}
	}

}
