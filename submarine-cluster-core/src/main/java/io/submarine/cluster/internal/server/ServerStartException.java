package io.submarine.cluster.internal.server;

import java.nio.file.Path;

import io.submarine.cluster.ClusterStartException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a server cannot start. The message describes the problem, and
 * {@link #action()} describes the remedy. All resources of the server are released when
 * its startup fails.
 * <p>
 * Callers embed the message in a longer text, so it must be a clause without a final
 * period. The action uses the property names of the {@code submarine-server} cluster.
 */
public final class ServerStartException extends ClusterStartException {

	private static final long serialVersionUID = 1L;

	private static final String KEEP_AT_NEW_ADDRESSES = "If the old addresses are permanently unavailable, rename the data directory of each "
			+ "server. Then start each server with the new server list and with "
			+ "submarine.cluster.restore-from set to its renamed directory.";

	private final Problem problem;

	private volatile String cluster = "";

	public ServerStartException(Problem problem, String message) {
		this(problem, message, null);
	}

	public ServerStartException(Problem problem, String message, @Nullable Throwable cause) {
		super(message, problem.action, cause);
		this.problem = problem;
	}

	public static ServerStartException corrupt(Path file, String problem) {
		return corrupt(file, problem, null);
	}

	public static ServerStartException corrupt(Path file, String problem, @Nullable Throwable cause) {
		return new ServerStartException(Problem.DAMAGED, "%s %s".formatted(file, problem), cause);
	}

	public static ServerStartException directoryUnusable(Path directory, String problem, @Nullable Throwable cause) {
		return new ServerStartException(Problem.DIRECTORY_UNUSABLE,
				"data directory %s cannot be used: %s".formatted(directory, problem), cause);
	}

	public static ServerStartException wrongIdentity(Path file, String what, String stored, String configured) {
		return new ServerStartException(Problem.WRONG_IDENTITY,
				"%s records the %s '%s' for the stored data, but this server uses '%s'".formatted(file, what, stored,
						configured));
	}

	/**
	 * Returns the name of the server's cluster, or an empty string if it is unknown.
	 */
	public String cluster() {
		return this.cluster;
	}

	public void setCluster(String cluster) {
		this.cluster = cluster;
	}

	public Problem problem() {
		return this.problem;
	}

	/**
	 * Returns the message followed by the {@link #action() action}, without a final
	 * period, so that the text can be embedded in a status detail or a log message.
	 */
	public String messageWithAction() {
		return getMessage() + ". " + action().replaceFirst("\\.$", "");
	}

	/**
	 * The reasons why a server can fail to start, each with instructions for the
	 * operator.
	 */
	public enum Problem {

		/**
		 * The cluster port is already in use, or its address does not belong to this
		 * machine.
		 */
		PORT_UNAVAILABLE("Stop the process that is using the port, or change this server's entry in "
				+ "submarine.server.addr to an address of this machine with a free port. If the listed "
				+ "address is not assigned to this machine, or if its port is forwarded to a different port, set "
				+ "submarine.cluster.bind-address to the local address and port, such as '0.0.0.0:6060'."),

		/**
		 * The data directory is not a directory, is not writable, or has too little free
		 * space.
		 */
		DIRECTORY_UNUSABLE("Make sure that the application can write to the data directory and that the disk has "
				+ "enough free space. Alternatively, move the directory and set submarine.cluster.data-dir "
				+ "to the new location."),

		/**
		 * Another server, in the same or another process, is using the data directory.
		 */
		DIRECTORY_LOCKED("Stop the other server, or set submarine.cluster.data-dir to a separate directory for "
				+ "each server."),

		/**
		 * The data belongs to another cluster or server, or was written by a newer
		 * release.
		 */
		WRONG_IDENTITY("Start the server with the release and the settings (submarine.server.addr, "
				+ "submarine.cluster.self) that were used to write the data, or set "
				+ "submarine.cluster.data-dir to another directory. If the address of this server has "
				+ "changed, start it with an empty data directory. It then receives the data from the "
				+ "other servers."),

		/**
		 * The data directory was written in the other mode.
		 */
		OTHER_MODE("Switching between a server list and database mode requires a backup. Take a backup with "
				+ "the previous setting. Then start with an empty data directory "
				+ "(submarine.cluster.data-dir) and set submarine.cluster.restore-from to the backup."),

		/** The data belongs to another environment. */
		WRONG_ENVIRONMENT("Correct submarine.cluster.environment or submarine.cluster.data-dir. To rename the "
				+ "environment, stop all servers and delete the file 'environment' from each data "
				+ "directory. The data is preserved."),

		/**
		 * The addresses of all servers of the cluster have changed.
		 */
		ALL_ADDRESSES_CHANGED("Correct submarine.server.addr. " + KEEP_AT_NEW_ADDRESSES),

		/**
		 * A single server without data would bootstrap an empty cluster, although the
		 * cluster is known to have had data.
		 */
		DATA_KNOWN("Put that server's data directory at this location (submarine.cluster.data-dir), or set "
				+ "submarine.cluster.restore-from to a backup. To start a new cluster without the data, "
				+ "delete this data directory."),

		/**
		 * The configured server list contains none of the cluster's current voters.
		 */
		NO_VOTER_LISTED("To move a cluster to new servers, first list both the old and the new servers in "
				+ "submarine.server.addr, and then list only the new servers. If new servers were already "
				+ "started without the old ones, they have bootstrapped an empty cluster, so move their "
				+ "data directories to a backup location first. " + KEEP_AT_NEW_ADDRESSES),

		/**
		 * The server was joining a cluster but now lists only itself, so it would
		 * bootstrap a second, empty cluster.
		 */
		NOT_JOINED_YET("Add the other servers back to submarine.server.addr and keep them listed until this "
				+ "server has become a voter. To bootstrap a new cluster instead, empty this server's data "
				+ "directory."),

		/**
		 * The address of a single server was changed and other servers were added at the
		 * same time.
		 */
		MOVED_AND_GROWN("Start this server once with only its new address in submarine.server.addr, and add the "
				+ "other servers afterward. If this server should join the cluster of the other servers "
				+ "instead, move its data directory to a backup location."),

		/**
		 * The backup to restore is missing or corrupt, belongs to another cluster, or
		 * cannot be read by this release.
		 */
		BACKUP_UNUSABLE("Set submarine.cluster.restore-from to a complete backup of this cluster or to the data "
				+ "directory of a stopped server (the directory that contains the file 'identity'). To "
				+ "start without restoring, remove the property."),

		/**
		 * The cluster has been upgraded to a data format that this release cannot read.
		 */
		NEWER_FORMAT("Keep the data directory and start the newer release again. To downgrade, you need a "
				+ "backup that was taken before the upgrade."),

		/**
		 * The data directory contains an unrelated file that JRaft would mistake for one
		 * of its own.
		 */
		FOREIGN_FILE("Move only the reported file or directory out of the data directory "
				+ "(submarine.cluster.data-dir). Keep all other files."),

		/**
		 * A file in the data directory is missing or corrupt.
		 */
		DAMAGED("Move the data directory to a backup location and start the server without it. If a majority of the "
				+ "servers still have their data, they replicate the data to this server. If this is the "
				+ "only server, restore a backup with submarine.cluster.restore-from."),

		/**
		 * The server has detected that its state differs from the state of the majority.
		 */
		DIVERGED(
				"Check the memory and the disk of this machine. Then move the data directory to a backup location, but "
						+ "do not delete it. The server then starts without data and receives the data from the "
						+ "other servers."),

		/**
		 * The JRaft node failed to start for a reason that the preceding checks did not
		 * detect.
		 */
		NODE_REFUSED("Keep the data directory, and look for the cause in the preceding JRaft log messages. If "
				+ "a ClusterCustomizer changes the JRaft options, check those options.");

		private final String action;

		Problem(String action) {
			this.action = action;
		}

	}

}
