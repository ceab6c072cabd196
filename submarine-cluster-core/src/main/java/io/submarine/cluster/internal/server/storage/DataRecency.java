package io.submarine.cluster.internal.server.storage;

import java.io.File;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * Orders data directories by how recently they took part in a cluster, without opening
 * their logs. The order is only a preference. Whether the data may be used is decided
 * later, as for any other directory.
 *
 * @param dataSet the data set, or 0 if the directory has none or is unreadable
 * @param voter whether the server was a voter when it stopped
 * @param modifiedMillis when the log or the list of voters was last written
 */
public record DataRecency(long dataSet, boolean voter, long modifiedMillis) {

	public static final Comparator<DataRecency> ORDER = Comparator.comparingLong(DataRecency::dataSet)
		.thenComparing(DataRecency::voter)
		.thenComparingLong(DataRecency::modifiedMillis);

	private static final Logger logger = Loggers.get(DataRecency.class);

	private static final DataRecency NONE = new DataRecency(0, false, 0);

	public static DataRecency of(Path directory) {
		File file = directory.resolve(IdentityFile.NAME).toFile();
		if (!file.exists()) {
			return NONE;
		}
		try {
			IdentityFile identity = IdentityFile.read(directory);
			long modified = Stream.ofNullable(directory.resolve(DataDirectory.LOG).toFile().listFiles())
				.flatMap(Stream::of)
				.mapToLong(File::lastModified)
				.reduce(file.lastModified(), Math::max);
			return new DataRecency(identity.dataSet(), identity.isVoter(), modified);
		}
		catch (ServerStartException ex) {
			logger.warn("Cannot read the data directory {}, so other directories are preferred. Cause: {}", directory,
					ex.getMessage());
			return NONE;
		}
	}

}
