package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.CheckedProperties;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.server.ServerStartException.Problem;
import io.submarine.cluster.internal.server.StoredServer;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.transport.raft.PeerIds;

/**
 * The file that identifies the server that owns a data directory. It is written after the
 * other files of a new server, but before the first vote or log entry. A directory
 * without this file therefore contains no data, and in a directory with this file, any
 * other missing file is an error.
 *
 * @param cluster the name of the cluster
 * @param server the address by which the other servers know this server
 * @param id the server ID, a random number chosen when the directory is initialized. A
 * server that has lost its disk gets a new ID, so it cannot be mistaken for the server
 * that previously voted and acknowledged writes
 * @param dataSet the ID of the data set that the data belongs to or will belong to, or 0
 * if not yet known. The ID is generated from the current time and a random number when
 * the cluster is bootstrapped
 * @param replaces the IDs of the data sets that this data set has replaced through
 * recoveries
 * @param voters the JRaft peer IDs of the last known voters; empty until the server has
 * received them
 * @param removed whether a leader has reported that this server is no longer a voter.
 * This is stored separately because a server that was down when it was removed never
 * receives the log entry for its removal
 */
public record IdentityFile(String cluster, ServerAddress server, int id, long dataSet, List<Long> replaces,
		List<PeerId> voters, boolean removed) {

	static final String NAME = StoredServer.FILE;

	/**
	 * The format version of the whole data directory. Increase it when older releases
	 * would be unable to read the directory.
	 */
	private static final String FORMAT = "1";

	/**
	 * The number of random low-order bits in a data set ID. The remaining bits hold the
	 * bootstrap time in milliseconds.
	 */
	private static final int RANDOM_BITS = 20;

	public IdentityFile {
		replaces = List.copyOf(replaces);
		voters = List.copyOf(voters);
	}

	/**
	 * Creates the identity of a new server without data, with a random server ID.
	 */
	public static IdentityFile create(String cluster, ServerAddress server) {
		return new IdentityFile(cluster, server, ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE), 0,
				List.of(), List.of(), false);
	}

	/**
	 * Returns the identity of a new server without data that has the same cluster and
	 * address as this one, but a new server ID.
	 */
	IdentityFile renewed() {
		return create(this.cluster, this.server);
	}

	/**
	 * Returns whether the configured address differs from the address that is part of
	 * this server's peer ID, so that the server cannot continue under that ID.
	 */
	boolean hasMovedTo(ServerAddress self) {
		return self.port() != 0 && !self.equals(this.server);
	}

	/**
	 * Returns the peer ID under which JRaft knows this server.
	 */
	public PeerId peer() {
		return PeerIds.of(this.server, this.id);
	}

	/**
	 * Returns whether this server is one of the last known voters and has not been
	 * reported as removed.
	 */
	public boolean isVoter() {
		return !this.removed && this.voters.contains(peer());
	}

	public boolean isOnlyVoter() {
		return this.voters.equals(List.of(peer()));
	}

	/**
	 * Returns a copy of this identity for joining the cluster with the given data set.
	 */
	public IdentityFile joining(long joined, List<Long> replaced) {
		return new IdentityFile(this.cluster, this.server, this.id, joined, replaced, this.voters, false);
	}

	/**
	 * Returns the identity of a new server that takes over this server's data at another
	 * address, as the only voter of a new data set.
	 */
	IdentityFile moved(ServerAddress address) {
		return create(this.cluster, address).joining(0, this.replaces).bootstrapping();
	}

	/**
	 * Returns the identity of a new server that takes over this server's data in a
	 * recovery, as the only voter of a new data set that replaces the given data sets.
	 */
	IdentityFile recovered(List<Long> replaced) {
		return renewed().joining(0, replaced).bootstrapping();
	}

	/**
	 * Returns a copy of this identity for bootstrapping a cluster, with a new data set ID
	 * and this server as the only voter.
	 */
	public IdentityFile bootstrapping() {
		// The ID starts with a timestamp so that a later data set has a higher ID.
		long begun = (Clock.SYSTEM.wallMillis() << RANDOM_BITS)
				+ ThreadLocalRandom.current().nextInt(1, 1 << RANDOM_BITS);
		for (long replaced : this.replaces) {
			// Stay above the ID of each replaced data set, which may have been generated
			// on a machine whose clock was ahead.
			begun = Math.max(begun, replaced + ThreadLocalRandom.current().nextInt(1, 1 << RANDOM_BITS));
		}
		return new IdentityFile(this.cluster, this.server, this.id, begun, this.replaces, List.of(peer()), false);
	}

	public IdentityFile withVoters(Collection<PeerId> changed) {
		return new IdentityFile(this.cluster, this.server, this.id, this.dataSet, this.replaces,
				changed.stream().sorted(Comparator.comparing(PeerId::toString)).toList(), this.removed);
	}

	public IdentityFile withRemoved(boolean changed) {
		return new IdentityFile(this.cluster, this.server, this.id, this.dataSet, this.replaces, this.voters, changed);
	}

	void write(Path directory) throws IOException {
		Map<String, String> properties = new LinkedHashMap<>();
		properties.put("format", FORMAT);
		properties.put("cluster", this.cluster);
		properties.put("server", this.server.toString());
		properties.put("id", Integer.toString(this.id));
		properties.put("data-set", Long.toString(this.dataSet));
		properties.put("replaces", joined(this.replaces));
		properties.put("voters", joined(this.voters));
		properties.put("removed", Boolean.toString(this.removed));
		CheckedProperties.write(directory.resolve(NAME), properties);
	}

	private static String joined(List<?> servers) {
		return servers.stream().map(Object::toString).collect(Collectors.joining(","));
	}

	public static IdentityFile read(Path directory) {
		Path file = directory.resolve(NAME);
		Map<String, String> properties = CheckedProperties.read(file);
		String format = properties.getOrDefault("format", "");
		if (!format.equals(FORMAT)) {
			throw ServerStartException.wrongIdentity(file, "format version", format, FORMAT);
		}
		try {
			return new IdentityFile(properties.getOrDefault("cluster", ""),
					address(file, properties.getOrDefault("server", "")),
					Integer.parseInt(properties.getOrDefault("id", "")),
					Long.parseLong(properties.getOrDefault("data-set", "")),
					split(properties.getOrDefault("replaces", "")).map(Long::valueOf).toList(),
					split(properties.getOrDefault("voters", "")).map(IdentityFile::voter).toList(),
					Boolean.parseBoolean(properties.get("removed")));
		}
		catch (IllegalArgumentException ex) {
			throw ServerStartException.corrupt(file, "is corrupt: " + ex.getMessage(), ex);
		}
	}

	private static Stream<String> split(String servers) {
		return Stream.of(servers.split(",")).filter((server) -> !server.isEmpty());
	}

	static PeerId voter(String text) {
		PeerId peer = new PeerId();
		if (!peer.parse(text)) {
			throw new IllegalArgumentException("'%s' is not a valid peer ID for a voter".formatted(text));
		}
		return peer;
	}

	/**
	 * Parses the stored server address and checks that it formats back to the same text.
	 * JRaft compares addresses as strings, so the text must match the addresses in the
	 * Raft log exactly.
	 */
	private static ServerAddress address(Path file, String text) {
		ServerAddress address = ServerAddress.parse(text);
		if (!address.toString().equals(text)) {
			throw ServerStartException.wrongIdentity(file, "server address", text, address.toString());
		}
		return address;
	}

	/**
	 * Checks that the data belongs to the given cluster, and was written in the expected
	 * mode.
	 */
	void checkCluster(Path directory, String configuredCluster, boolean configuredDatabaseMode) {
		Path file = directory.resolve(NAME);
		if (!this.cluster.equals(configuredCluster)) {
			throw ServerStartException.wrongIdentity(file, "cluster name", this.cluster, configuredCluster);
		}
		boolean databaseMode = CheckedProperties.read(file).containsKey(StoredServer.DATABASE_MODE);
		if (databaseMode != configuredDatabaseMode) {
			throw new ServerStartException(Problem.OTHER_MODE,
					"%s records that the data was written with %s, but submarine.server.addr now specifies %s"
						.formatted(file, describeMode(databaseMode), describeMode(configuredDatabaseMode)));
		}
	}

	/**
	 * Fails if the data belongs to another server, or if the configured server list would
	 * abandon the existing data. The only server of a cluster is allowed to change its
	 * address.
	 */
	void checkAddresses(Path directory, ServerAddress self, List<ServerAddress> listed) {
		Path file = directory.resolve(NAME);
		if (listed.equals(List.of(self)) && (isOnlyVoter() || (self.port() == 0 && this.dataSet == 0))) {
			return;
		}
		if (!this.server.equals(self) && !isOnlyVoter() && !this.voters.isEmpty()
				&& Collections.disjoint(listed, PeerIds.addresses(this.voters))) {
			throw new ServerStartException(Problem.ALL_ADDRESSES_CHANGED,
					("%s records that the data belongs to server %s in a cluster of the servers %s, but this "
							+ "server is %s and the configured server list %s contains none of those servers")
						.formatted(file, this.server, PeerIds.addresses(this.voters), self, listed));
		}
		if (!this.server.equals(self)) {
			throw (isOnlyVoter() && !listed.contains(this.server))
					? new ServerStartException(Problem.MOVED_AND_GROWN,
							("%s records that the data belongs to the single server %s, but this server is configured "
									+ "with the new address %s and the server list %s")
								.formatted(file, this.server, self, listed))
					: ServerStartException.wrongIdentity(file, "server address", this.server.toString(),
							self.toString());
		}
		if (listed.equals(List.of(self)) && this.dataSet != 0 && this.voters.isEmpty()) {
			throw new ServerStartException(Problem.NOT_JOINED_YET,
					("%s records that this server was joining a cluster and is not a voter yet, but the "
							+ "configured server list contains no other server")
						.formatted(file));
		}
		if (isVoter() && Collections.disjoint(listed, PeerIds.addresses(this.voters))) {
			throw new ServerStartException(Problem.NO_VOTER_LISTED,
					("%s records that the cluster consists of the servers %s, but the configured server list "
							+ "%s contains none of those servers")
						.formatted(file, PeerIds.addresses(this.voters), listed));
		}
	}

	private static String describeMode(boolean databaseMode) {
		return databaseMode ? "database mode" : "a server list";
	}

}
