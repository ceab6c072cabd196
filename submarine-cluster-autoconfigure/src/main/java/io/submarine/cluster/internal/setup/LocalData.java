package io.submarine.cluster.internal.setup;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties;
import io.submarine.cluster.internal.properties.DefaultAddress;
import io.submarine.cluster.internal.properties.Deployed;
import io.submarine.cluster.internal.properties.ServerAddresses;
import io.submarine.cluster.internal.server.StoredServer;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.core.env.Environment;

/**
 * Finds the data that the application has stored on this machine with an earlier
 * configuration, so that a new cluster does not start empty beside it.
 *
 * @param applicationNames the name of the application, followed by the name that it had
 * before {@code spring.application.name} was set
 */
public record LocalData(ClusterName name, Environment environment, ClusterProperties properties,
		List<String> applicationNames) {

	private static final Logger log = Loggers.get(LocalData.class);

	String application() {
		return this.applicationNames.getFirst();
	}

	/** Fails if an empty cluster in the database would leave data behind. */
	void checkNewDatabaseCluster() {
		Path configured = this.properties.dataDir();
		List<StoredServer> found = (configured != null) ? withData(DataDirectoryChoice.stored(cluster(), configured))
				: singleInstances();
		if (!found.isEmpty() && !found.getFirst().wasAlone()) {
			throw serverListRefusal(found.getFirst(), "");
		}
		requireNone(found, keepSingleInstance(), "start one instance");
		// These directories do not name their application. They only count if the server
		// list may have been forgotten.
		if (configured == null && DefaultAddress.databaseName(this.name, this.environment) != null) {
			List<StoredServer> servers = withData(DataDirectoryChoice.stored(cluster(), null));
			if (!servers.isEmpty()) {
				throw serverListRefusal(servers.getFirst(),
						" If the data belongs to another application, set %s to 'database:<name>'."
							.formatted(this.name.addressProperty()));
			}
		}
	}

	/**
	 * Fails if a server of a server list that has no data yet would leave data behind. It
	 * cannot know whether it will create a cluster or join one.
	 */
	void checkNewServer() {
		requireNone(singleInstances(), keepSingleInstance(), "start this server as the only entry in the server list");
	}

	/**
	 * Fails if a deployed single instance that has no data yet would leave the data of
	 * its earlier name behind.
	 */
	void checkNewSingleInstance() {
		if (Deployed.isMarked(this.environment)) {
			requireNone(singleInstances(), "", "start it");
		}
	}

	/**
	 * Reports the data that this instance does not use.
	 * @param used the data directory of this instance's Raft server, if it has one
	 */
	void warnOfUnusedData(@Nullable Path used) {
		Path configured = this.properties.dataDir();
		// Tests have a temporary directory, and must not report a developer's data.
		List<StoredServer> byDefault = (configured == null || Deployed.isMarked(this.environment)) ? singleInstances()
				: List.of();
		List<StoredServer> inConfigured = (configured != null && used == null)
				? withData(DataDirectoryChoice.stored(cluster(), configured)) : List.of();
		Stream.concat(byDefault.stream(), inConfigured.stream().filter(StoredServer::wasAlone))
			.map(StoredServer::directory)
			.filter((directory) -> !directory.equals(used) && !directory.equals(this.properties.restoreFrom()))
			.forEach((directory) -> log.warn("The directory {} contains data that this application has stored as a "
					+ "single instance, and that the current configuration does not use. If you have moved that data "
					+ "or do not need it, delete the directory.", directory));
	}

	private List<StoredServer> singleInstances() {
		return withData(this.applicationNames.stream()
			.map((application) -> DataDirectoryChoice.embedded(cluster(), application))
			.distinct()
			.flatMap((directory) -> DataDirectoryChoice.readIfPossible(directory).stream())
			.toList());
	}

	private static List<StoredServer> withData(List<StoredServer> servers) {
		return servers.stream().filter((server) -> !server.voters().isEmpty()).toList();
	}

	private String keepSingleInstance() {
		return "To keep running a single instance with that data, set %s to '%s'. "
			.formatted(this.name.addressProperty(), ServerAddresses.SINGLE_INSTANCE);
	}

	private void requireNone(List<StoredServer> found, String keep, String start) {
		if (found.isEmpty()) {
			return;
		}
		throw new ClusterStartException(
				("The directory %s contains data that this application has stored as a single instance. The current "
						+ "configuration would start a new cluster without that data.")
					.formatted(found.getFirst().directory()),
				("%sTo move the data, stop the application, and %s with %s set to that directory. After the move, or "
						+ "if you do not need the data, delete the directory.")
					.formatted(keep, start, this.name.property("restore-from")));
	}

	private ClusterStartException serverListRefusal(StoredServer old, String alternative) {
		return new ClusterStartException(
				("The directory %s contains the data of a cluster with the servers %s. Database mode would start a "
						+ "new cluster without that data.")
					.formatted(old.directory(), old.voters()),
				("To keep using that cluster, set %s to its server list. To move the data, download a backup, stop "
						+ "all instances, and set %s to the file. If you do not need the data, delete the directory.%s")
					.formatted(this.name.addressProperty(), this.name.property("restore-from"), alternative));
	}

	private String cluster() {
		return this.name.cluster();
	}

}
