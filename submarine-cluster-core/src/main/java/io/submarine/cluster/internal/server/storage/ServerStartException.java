package io.submarine.cluster.internal.server.storage;

import java.nio.file.Path;

import org.jspecify.annotations.Nullable;

/**
 * Says why a server could not start, and what to do. Nothing of the server stays open.
 */
public final class ServerStartException extends IllegalStateException {

	private static final long serialVersionUID = 1L;

	private static final String KEEP_AT_NEW_ADDRESSES = "If the old addresses are gone for good, rename the data directory of"
			+ " each server, and start it with the new list and with submarine.cluster.restore-from set to the renamed directory.";

	private final Problem problem;

	private volatile String cluster = "";

	public ServerStartException(Problem problem, String message, @Nullable Throwable cause) {
		super(message, cause);
		this.problem = problem;
	}

	static ServerStartException damaged(Path file, String problem, @Nullable Throwable cause) {
		return new ServerStartException(Problem.DAMAGED, "%s %s".formatted(file, problem), cause);
	}

	static ServerStartException directoryUnusable(Path directory, String problem, @Nullable Throwable cause) {
		return new ServerStartException(Problem.DIRECTORY_UNUSABLE,
				"data directory %s cannot be used: %s".formatted(directory, problem), cause);
	}

	static ServerStartException wrongIdentity(Path file, String what, String stored, String configured) {
		return new ServerStartException(Problem.WRONG_IDENTITY,
				"%s: the data belongs to %s '%s', but this is '%s'".formatted(file, what, stored, configured), null);
	}

	static ServerStartException otherKind(Path file, boolean ofInstance) {
		String byName = "a DNS name (dns:)";
		String byList = "a server list";
		return new ServerStartException(Problem.OTHER_KIND,
				"%s: the data was written with %s in submarine.server.addr, but is read with %s".formatted(file,
						ofInstance ? byName : byList, ofInstance ? byList : byName),
				null);
	}

	/** The name of the server's cluster; empty if it is not known. */
	public String cluster() {
		return this.cluster;
	}

	public void setCluster(String cluster) {
		this.cluster = cluster;
	}

	public Problem problem() {
		return this.problem;
	}

	/** What to do, with the properties of the cluster {@code submarine-server}. */
	public String action() {
		return this.problem.action;
	}

	/** The kinds of problem. */
	public enum Problem {

		/** The cluster port is in use, or its address is not one of this machine. */
		PORT_UNAVAILABLE("Stop what uses the port, or give this server an address of this machine with a free port"
				+ " in submarine.server.addr. If the machine does not have the listed address, set submarine.cluster.bind-address."),

		/** The data directory is not a directory, not writable, or has no free space. */
		DIRECTORY_UNUSABLE(
				"Give this process write access and free space there, or move the directory and set submarine.cluster.data-dir."),

		/** Another server, in this process or another, uses the data directory. */
		DIRECTORY_LOCKED(
				"Stop the other server, or give each server a data directory of its own (submarine.cluster.data-dir)."),

		/** The data belongs to another cluster or server, or to a newer release. */
		WRONG_IDENTITY("Start with the release and the settings that the data was written with (submarine.server.addr,"
				+ " submarine.cluster.self), or set submarine.cluster.data-dir to another directory. A server with a new address"
				+ " starts with an empty one, and gets the data from the others."),

		/**
		 * The data is that of a server list, and the settings have a DNS name, or the
		 * reverse.
		 */
		OTHER_KIND(
				"Data passes between the two only by a backup. Take one with the earlier setting. Then start with an empty"
						+ " directory (submarine.cluster.data-dir), and with the backup in submarine.cluster.restore-from."),

		/** The data belongs to another environment. */
		WRONG_ENVIRONMENT(
				"Correct submarine.cluster.environment or submarine.cluster.data-dir. To rename the environment,"
						+ " stop all servers and delete this file on each: the data stays."),

		/** No server of the cluster has kept its address. */
		ALL_ADDRESSES_CHANGED("Correct submarine.server.addr. " + KEEP_AT_NEW_ADDRESSES),

		/** A single server would bootstrap an empty cluster in place of one with data. */
		DATA_KNOWN("Put the data directory of that server here (submarine.cluster.data-dir), or set"
				+ " submarine.cluster.restore-from to a backup. To begin without the data, delete this directory."),

		/** The server list has no server in common with the cluster. */
		NO_VOTER_LISTED(
				"Move a cluster in two steps: list the old and the new servers together in submarine.server.addr, then only the new ones."
						+ " New servers that were started without the old ones have bootstrapped an empty cluster: move their data directories away first. "
						+ KEEP_AT_NEW_ADDRESSES),

		/**
		 * Alone, the server would bootstrap an empty cluster beside the one it was
		 * joining.
		 */
		NOT_JOINED_YET(
				"List the other servers again in submarine.server.addr until this one votes. To bootstrap a new cluster instead, empty its data directory."),

		/** A single server has got a new address and other servers at once. */
		MOVED_AND_GROWN(
				"Start this server once with only its new address in submarine.server.addr, and add the others afterwards."
						+ " If it is to join their cluster instead, move its data directory away."),

		/**
		 * The backup to restore is missing, damaged, or not for this cluster or release.
		 */
		BACKUP_UNUSABLE(
				"Set submarine.cluster.restore-from to a complete backup of this cluster, or to the data directory"
						+ " (with the file 'identity') of a stopped server, or remove the property."),

		/** The cluster has been upgraded. */
		NEWER_FORMAT(
				"Keep the data, and start the newer release again. Going back needs a backup from before the upgrade."),

		/** The data directory has a file that JRaft would take for one of its own. */
		FOREIGN_FILE(
				"Move only this file or folder out of the data directory (submarine.cluster.data-dir). Keep the rest."),

		/** A file is missing or damaged. */
		DAMAGED("Move the data directory away and start the server without it: the other servers copy the data to it, if a"
				+ " majority has its data. A server that is alone needs a backup: see submarine.cluster.restore-from."),

		/** The server has found that its state differs from that of the majority. */
		DIVERGED(
				"Check the memory and the disk of this machine. Then move the data directory away, and keep it: the server"
						+ " starts without it, and the other servers copy their data to it."),

		/** JRaft did not start, for a reason that the checks before did not find. */
		NODE_REFUSED(
				"Keep the data directory, and see the log messages of JRaft before this one. Check the options that a ClusterCustomizer has set.");

		private final String action;

		Problem(String action) {
			this.action = action;
		}

	}

}
