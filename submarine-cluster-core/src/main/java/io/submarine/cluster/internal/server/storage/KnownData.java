package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import io.submarine.cluster.internal.file.DurableFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file by which a server without data remembers that its cluster has some. While it
 * exists, the server takes no part in bootstrapping an empty cluster. Loads no class of
 * JRaft.
 */
public final class KnownData {

	static final String NAME = "known-data";

	private static final Logger logger = LoggerFactory.getLogger(KnownData.class);

	private KnownData() {
	}

	public static boolean isRemembered(Path directory) {
		return Files.exists(directory.resolve(NAME));
	}

	public static void remember(Path directory) {
		try {
			DurableFile.write(Files.createDirectories(directory).resolve(NAME),
					"The listed servers had data. No empty cluster is bootstrapped while this file exists.\n"
						.getBytes(StandardCharsets.UTF_8));
		}
		catch (IOException ex) {
			logger.warn("{} cannot be written. After a restart, this server may bootstrap an empty cluster: {}",
					directory.resolve(NAME), ex.toString());
		}
	}

	/** The server has the data now. */
	public static void forget(Path directory) {
		try {
			Files.deleteIfExists(directory.resolve(NAME));
		}
		catch (IOException ex) {
			logger.debug("{} cannot be deleted", directory.resolve(NAME), ex);
		}
	}

}
