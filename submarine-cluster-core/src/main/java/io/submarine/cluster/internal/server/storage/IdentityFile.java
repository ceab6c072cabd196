package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.server.storage.ServerStartException.Problem;
import io.submarine.cluster.internal.transport.raft.PeerIds;

/**
 * The file that names the server to which a data directory belongs. It is written after
 * the other files of a new server, and before the first vote or log entry. So a directory
 * without it contains no data, and in one with it no other file may be missing.
 *
 * @param cluster the cluster's name
 * @param server the server's address among its peers; of an instance, the latest one
 * @param instance whether the server finds the others by a DNS name, and is known to them
 * by its id alone
 * @param id a random number, chosen with the directory. A server that has lost its disk
 * has another one, so nobody takes it for the server that voted and acknowledged writes
 * @param dataSet the data set that the data belongs to, or will belong to: a number that
 * was chosen when the cluster was bootstrapped, of that time and of chance; 0 until the
 * server knows it
 * @param replaces the data sets that this one replaces, after recoveries
 * @param voters the last known voters, by their names in JRaft; empty before the server
 * has received them
 * @param removed whether a leader has reported that the server has no vote. The log of a
 * server that was down at its removal never says so
 */
public record IdentityFile(String cluster, ServerAddress server, boolean instance, int id, long dataSet,
		List<Long> replaces, List<PeerId> voters, boolean removed) {

	static final String NAME = "identity";

	static final String INSTANCE = "instance";

	/**
	 * The version of the whole directory, raised when older releases could not read it.
	 */
	private static final String FORMAT = "1";

	/** The bits of a data set below the time of its beginning, in milliseconds. */
	private static final int RANDOM_BITS = 20;

	public IdentityFile {
		replaces = List.copyOf(replaces);
		voters = List.copyOf(voters);
	}

	/** The identity of a server without data. */
	public static IdentityFile create(String cluster, ServerAddress server, boolean instance) {
		return new IdentityFile(cluster, server, instance, ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE), 0,
				List.of(), List.of(), false);
	}

	/** A new server without data, in the place of this one. */
	IdentityFile renewed() {
		return create(this.cluster, this.server, this.instance);
	}

	/** The same instance at its present address. */
	IdentityFile at(ServerAddress address) {
		return new IdentityFile(this.cluster, address, this.instance, this.id, this.dataSet, this.replaces, this.voters,
				this.removed);
	}

	/** This server's name in JRaft. */
	public PeerId peer() {
		return this.instance ? PeerIds.ofInstance(this.id) : PeerIds.of(this.server, this.id);
	}

	/** Whether it is among the last known voters. */
	public boolean isVoter() {
		return !this.removed && this.voters.contains(peer());
	}

	public boolean isOnlyVoter() {
		return this.voters.equals(List.of(peer()));
	}

	/** The same server when it joins a cluster. */
	public IdentityFile joining(long joined, List<Long> replaced) {
		return new IdentityFile(this.cluster, this.server, this.instance, this.id, joined, replaced, this.voters,
				false);
	}

	/** A new server that continues this one's data alone, at another address. */
	IdentityFile moved(ServerAddress address) {
		return create(this.cluster, address, this.instance).joining(0, this.replaces).bootstrapping();
	}

	/** A new server that continues this one's data alone, and replaces data sets. */
	IdentityFile recovered(List<Long> replaced) {
		return renewed().joining(0, replaced).bootstrapping();
	}

	/** The same server, which bootstraps a cluster alone. */
	public IdentityFile bootstrapping() {
		// Instances tell the older of two data sets by this number.
		long begun = (Clock.SYSTEM.wallMillis() << RANDOM_BITS)
				+ ThreadLocalRandom.current().nextInt(1, 1 << RANDOM_BITS);
		for (long replaced : this.replaces) {
			// The clock of another machine may have been ahead.
			begun = Math.max(begun, replaced + ThreadLocalRandom.current().nextInt(1, 1 << RANDOM_BITS));
		}
		return new IdentityFile(this.cluster, this.server, this.instance, this.id, begun, this.replaces,
				List.of(peer()), false);
	}

	public IdentityFile withVoters(Collection<PeerId> changed) {
		return new IdentityFile(this.cluster, this.server, this.instance, this.id, this.dataSet, this.replaces,
				changed.stream().sorted((first, second) -> first.toString().compareTo(second.toString())).toList(),
				this.removed);
	}

	public IdentityFile withRemoved(boolean changed) {
		return new IdentityFile(this.cluster, this.server, this.instance, this.id, this.dataSet, this.replaces,
				this.voters, changed);
	}

	void write(Path directory) throws IOException {
		Map<String, String> properties = new LinkedHashMap<>();
		properties.put("format", FORMAT);
		properties.put("cluster", this.cluster);
		properties.put("server", this.server.toString());
		if (this.instance) {
			properties.put(INSTANCE, "true");
		}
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
			throw ServerStartException.wrongIdentity(file, "format", format, FORMAT);
		}
		try {
			return new IdentityFile(properties.getOrDefault("cluster", ""),
					address(file, properties.getOrDefault("server", "")), properties.containsKey(INSTANCE),
					Integer.parseInt(properties.getOrDefault("id", "")),
					Long.parseLong(properties.getOrDefault("data-set", "")),
					split(properties.getOrDefault("replaces", "")).map(Long::valueOf).toList(),
					split(properties.getOrDefault("voters", "")).map(IdentityFile::voter).toList(),
					Boolean.parseBoolean(properties.get("removed")));
		}
		catch (IllegalArgumentException ex) {
			throw ServerStartException.damaged(file, "is damaged: " + ex.getMessage(), ex);
		}
	}

	private static Stream<String> split(String servers) {
		return Stream.of(servers.split(",")).filter((server) -> !server.isEmpty());
	}

	private static PeerId voter(String text) {
		PeerId peer = new PeerId();
		if (!peer.parse(text)) {
			throw new IllegalArgumentException("'%s' is not a voter".formatted(text));
		}
		return peer;
	}

	/**
	 * JRaft compares addresses as text, so the text must be the same as in the Raft log.
	 */
	private static ServerAddress address(Path file, String text) {
		ServerAddress address = ServerAddress.parse(text);
		if (!address.toString().equals(text)) {
			throw ServerStartException.wrongIdentity(file, "server", text, address.toString());
		}
		return address;
	}

	/**
	 * Rejects the data of another cluster or server, and a list that would leave the data
	 * behind. A single server may change its address.
	 */
	void check(Path directory, String configuredCluster, ServerAddress self, List<ServerAddress> listed,
			boolean byName) {
		Path file = directory.resolve(NAME);
		if (!this.cluster.equals(configuredCluster)) {
			throw ServerStartException.wrongIdentity(file, "cluster", this.cluster, configuredCluster);
		}
		if (this.instance != byName) {
			throw ServerStartException.otherKind(file, this.instance);
		}
		if (byName) {
			return;
		}
		if (listed.equals(List.of(self)) && (isOnlyVoter() || (self.port() == 0 && this.dataSet == 0))) {
			return;
		}
		if (!this.server.equals(self) && !isOnlyVoter() && !this.voters.isEmpty()
				&& Collections.disjoint(listed, PeerIds.addresses(this.voters))) {
			throw new ServerStartException(Problem.ALL_ADDRESSES_CHANGED,
					"%s: the data belongs to server %s of the servers %s, but this is %s, and the server list names none of them: %s"
						.formatted(file, this.server, PeerIds.addresses(this.voters), self, listed),
					null);
		}
		if (!this.server.equals(self)) {
			throw (isOnlyVoter() && !listed.contains(this.server))
					? new ServerStartException(Problem.MOVED_AND_GROWN,
							"%s: the data belongs to the single server %s, but this is %s of the servers %s"
								.formatted(file, this.server, self, listed),
							null)
					: ServerStartException.wrongIdentity(file, "server", this.server.toString(), self.toString());
		}
		if (listed.equals(List.of(self)) && this.dataSet != 0 && this.voters.isEmpty()) {
			throw new ServerStartException(Problem.NOT_JOINED_YET,
					"%s: this server was joining a cluster and has no vote yet, but its list names no other server"
						.formatted(file),
					null);
		}
		if (isVoter() && Collections.disjoint(listed, PeerIds.addresses(this.voters))) {
			throw new ServerStartException(Problem.NO_VOTER_LISTED,
					"%s: the cluster has the servers %s, but the server list names none of them: %s".formatted(file,
							PeerIds.addresses(this.voters), listed),
					null);
		}
	}

}
