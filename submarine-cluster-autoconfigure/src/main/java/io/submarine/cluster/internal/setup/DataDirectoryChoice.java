package io.submarine.cluster.internal.setup;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.instance.ProcessRole;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.server.StoredServer;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.file.DurableFile;
import io.submarine.cluster.internal.support.file.LockFile;
import io.submarine.cluster.internal.support.file.RetryingFiles;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Chooses the data directory of this instance's server, depending on the configuration.
 *
 * <pre>
 * data-dir is set:      (data-dir)/(cluster)
 * server list:          ~/.submarine-cluster/(cluster)/(host)_(port)
 * no addresses:         ~/.submarine-cluster/(cluster)/embedded-(application)
 * </pre>
 *
 * The "embedded" directory is locked by the application context that uses it. A second
 * instance of the application fails to start, because it would form a separate cluster.
 */
public final class DataDirectoryChoice {

	/**
	 * Name of the file that records which application owns an "embedded" directory.
	 */
	private static final String APPLICATION = "application";

	private static final Logger log = Loggers.get(DataDirectoryChoice.class);

	private DataDirectoryChoice() {
	}

	/** Chooses the directory. An "embedded" directory is locked until the closer runs. */
	static Path choose(ClusterName name, ProcessRole role, ClusterProperties properties, LocalData local,
			ClusterCloser closer) {
		Path configured = properties.dataDir();
		ServerAddress self = role.self();
		Path path = (self != null) ? path(name.cluster(), self, configured) : (configured != null)
				? configured.resolve(name.cluster()) : embedded(name.cluster(), local.application());
		boolean startsEmpty = configured == null && properties.restoreFrom() == null && !Files.exists(path);
		if (self == null) {
			if (startsEmpty) {
				local.checkNewSingleInstance();
			}
			return (configured != null) ? path : claim(name, path, local.application(), closer);
		}
		if (startsEmpty) {
			checkOtherDirectories(name, role.servers(), self, path);
			local.checkNewServer();
			warnOfSingleServers(role, self, path);
		}
		return path;
	}

	/**
	 * Returns the data directory of a server in a server list.
	 */
	public static Path path(String cluster, ServerAddress self, @Nullable Path configured) {
		return (configured != null) ? configured.resolve(cluster)
				: defaultRoot(cluster).resolve(fileName(self.toString()));
	}

	/**
	 * Checks whether another default directory holds data that this server may have
	 * written under a previous address. Default directories are named after the server
	 * address, so a server whose address has changed would otherwise start empty without
	 * notice.
	 * <p>
	 * Startup fails if such a directory exists, unless its address is a different port of
	 * this machine. That directory may belong to another application, so we only log a
	 * warning.
	 */
	private static void checkOtherDirectories(ClusterName name, List<ServerAddress> listed, ServerAddress self,
			Path path) {
		for (StoredServer old : stored(name.cluster(), null)) {
			if (old.voters().isEmpty() || !Collections.disjoint(old.voters(), listed)) {
				continue;
			}
			String problem = ("Server %s has no data, but the directory %s contains the data of a cluster with the "
					+ "servers %s. None of those servers is listed in %s, so the server addresses may have "
					+ "changed.")
				.formatted(self, old.directory(), old.voters(), name.addressProperty());
			String action = ("To keep using that data at the new addresses, set %s on each server to its old data "
					+ "directory (on this server, %s).")
				.formatted(name.property("restore-from"), old.directory());
			if (old.address().port() == self.port() || !new LocalAddresses().isLocal(old.address().host())) {
				throw new ClusterStartException(problem,
						action + " To start without that data, move the old directory out of %s, or set %s."
							.formatted(path.getParent(), name.property("data-dir")));
			}
			if (!old.wasAlone()) {
				log.warn("{} {} Before you do so, delete the new data directory of each server (on this server, {}).",
						problem, action, path);
			}
		}
	}

	/**
	 * Reports the default directories of servers that were the only server of their
	 * cluster. They may belong to other applications, so they do not prevent the startup.
	 */
	private static void warnOfSingleServers(ProcessRole role, ServerAddress self, Path path) {
		String grow = (role.servers().size() == 1) ? ""
				: " Then start this server once as the only entry in the server list. Afterwards, add the "
						+ "other servers with empty data directories.";
		stored(role.cluster(), null).stream()
			.filter(StoredServer::wasAlone)
			.forEach((old) -> log.warn("Server {} is starting without data. If this application previously ran as a "
					+ "single server, its data is in {}. To keep using that data, stop this server and replace {} "
					+ "with that directory.{}", self, old.directory(), path, grow));
	}

	static Path home() {
		return Path.of(System.getProperty("user.home"), ".submarine-cluster");
	}

	static Path defaultRoot(String cluster) {
		return home().resolve(cluster);
	}

	/**
	 * Returns the servers whose data is found in the configured data directory or, if
	 * none is configured, in any of the cluster's default directories.
	 */
	static List<StoredServer> stored(String cluster, @Nullable Path configured) {
		if (configured != null) {
			return StoredServer.read(configured.resolve(cluster)).stream().toList();
		}
		File[] directories = defaultRoot(cluster).toFile().listFiles();
		return (directories != null)
				? Stream.of(directories).sorted().flatMap((directory) -> storedByDefault(directory).stream()).toList()
				: List.of();
	}

	private static Optional<StoredServer> storedByDefault(File directory) {
		// Skip directories that are not named after the stored address. They are copies,
		// or belong to single-instance clusters that have no configured address.
		return readIfPossible(directory.toPath())
			.filter((server) -> directory.getName().equals(fileName(server.address().toString())));
	}

	static Optional<StoredServer> readIfPossible(Path directory) {
		try {
			return StoredServer.read(directory);
		}
		catch (ServerStartException ex) {
			// The unreadable directory may belong to another application, so it must not
			// prevent this application from starting.
			log.warn("Cannot determine which server the data directory {} belongs to, so the directory is "
					+ "ignored. Cause: {}", directory, ex.getMessage());
			return Optional.empty();
		}
	}

	/**
	 * Returns the "embedded" directory of an application. Two application names can map
	 * to the same file name because unsupported characters are replaced. In that case, a
	 * hash of the name is appended so that the applications do not share a directory.
	 */
	static Path embedded(String cluster, String application) {
		Path plain = defaultRoot(cluster).resolve("embedded-" + fileName(application));
		Path unique = plain.resolveSibling(
				plain.getFileName() + "-" + UUID.nameUUIDFromBytes(application.getBytes(StandardCharsets.UTF_8)));
		if (Files.exists(unique) || !StandardCharsets.US_ASCII.newEncoder().canEncode(application)) {
			return unique;
		}
		String owner = owner(plain);
		return (owner.isEmpty() || owner.equals(application)) ? plain : unique;
	}

	static String fileName(String text) {
		return text.replaceAll("[^A-Za-z0-9._-]+", "_");
	}

	private static Path claim(ClusterName name, Path path, String application, ClusterCloser closer) {
		try {
			LockFile claim = LockFile.tryLock(RetryingFiles.createDirectories(path), "claim");
			if (claim != null) {
				closer.add(claim);
				if (owner(path).isEmpty()) {
					DurableFile.write(path.resolve(APPLICATION), application.getBytes(StandardCharsets.UTF_8));
				}
				return path;
			}
			throw new ClusterStartException(
					("Another instance of this application is already using the data directory %s, and %s does not "
							+ "connect the instances. Each would have its own locks, jobs and data.")
						.formatted(path, name.addressProperty()),
					("Stop the other instance, or connect the instances by setting %s to 'database:<name>' or to a "
							+ "server list. If they should be independent, give each one a separate %s.")
						.formatted(name.addressProperty(), name.property("data-dir")));
		}
		catch (IOException ex) {
			// Do not fail here. The server runs into the same error when it starts, and
			// reports it with instructions for the user.
			log.debug("Cannot lock the data directory {} for this application", path, ex);
			return path;
		}
	}

	/**
	 * Returns the name of the application that owns the directory, or an empty string if
	 * no owner has been recorded yet.
	 */
	private static String owner(Path directory) {
		try {
			return RetryingFiles.readString(directory.resolve(APPLICATION));
		}
		catch (IOException ex) {
			return "";
		}
	}

}
