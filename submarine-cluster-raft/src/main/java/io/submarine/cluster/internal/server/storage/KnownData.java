package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.file.DurableFile;
import io.submarine.cluster.internal.support.file.RetryingFiles;
import org.slf4j.Logger;

/**
 * A marker file with which a server that has no data remembers that other servers of its
 * cluster do have data. While the file exists, the server does not take part in
 * bootstrapping an empty cluster. This class does not load any JRaft classes.
 */
public final class KnownData {

	static final String NAME = "known-data";

	private static final Logger logger = Loggers.get(KnownData.class);

	private KnownData() {
	}

	public static boolean isRemembered(Path directory) {
		return Files.exists(directory.resolve(NAME));
	}

	/**
	 * Writes the marker file.
	 * @throws ServerStartException if the file may not be durable
	 */
	public static void remember(Path directory) {
		try {
			DurableFile.fsyncAncestors(RetryingFiles.createDirectories(directory));
			DurableFile.write(directory.resolve(NAME),
					("Servers in the server list were seen to have data. This server does not bootstrap an "
							+ "empty cluster while this file exists.\n")
						.getBytes(StandardCharsets.UTF_8));
		}
		catch (IOException ex) {
			throw ServerStartException.directoryUnusable(directory,
					"the file '%s' cannot be written: %s".formatted(NAME, ex), ex);
		}
	}

	/**
	 * Deletes the marker file. Called once this server holds the data itself.
	 */
	public static void forget(Path directory) {
		try {
			RetryingFiles.deleteIfExists(directory.resolve(NAME));
		}
		catch (IOException ex) {
			logger.debug("Failed to delete the marker file {}", directory.resolve(NAME), ex);
		}
	}

}
