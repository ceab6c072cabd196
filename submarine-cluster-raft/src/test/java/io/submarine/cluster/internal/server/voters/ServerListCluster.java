package io.submarine.cluster.internal.server.voters;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import org.jspecify.annotations.Nullable;

/** Machines with fixed addresses and disks, for {@link ServerListNode}s. */
final class ServerListCluster extends VoterNetwork<ServerListNode> {

	private final Map<ServerAddress, Disk> disks = new TreeMap<>();

	/** The data set from which each recovered data set was created. */
	private final Map<Long, Long> recoveredFrom = new TreeMap<>();

	private int lastId;

	ServerListCluster(long seed) {
		super(seed);
	}

	static ServerAddress address(char name) {
		return new ServerAddress(String.valueOf(name), 1);
	}

	static List<ServerAddress> addresses(String names) {
		return names.chars().mapToObj((name) -> address((char) name)).sorted().toList();
	}

	Disk disk(ServerAddress address) {
		return this.disks.computeIfAbsent(address, (empty) -> new Disk(newIdentity(address)));
	}

	List<Disk> disks() {
		return List.copyOf(this.disks.values());
	}

	private IdentityFile newIdentity(ServerAddress address) {
		return new IdentityFile("test", address, ++this.lastId, 0, List.of(), List.of(), false);
	}

	void note(ServerAddress server, String event) {
		note(server.host() + " " + event);
	}

	void start(ServerAddress address, List<ServerAddress> listed) {
		stop(address);
		ServerListNode server = new ServerListNode(this, address, listed);
		this.servers.put(address, server);
		server.start();
	}

	void stop(ServerAddress address) {
		ServerListNode server = this.servers.get(address);
		if (server != null) {
			server.running = false;
		}
	}

	void wipe(ServerAddress address) {
		stop(address);
		this.disks.remove(address);
	}

	/**
	 * Restarts a server, with a new ID if it holds no data. The server still remembers
	 * whether other servers hold data.
	 */
	void restartAsNew(ServerListNode server) {
		if (server.disk.log.isEmpty()) {
			server.disk.identity = newIdentity(server.address);
			server.disk.term = 0;
			server.disk.owed = 0;
		}
		start(server.address, server.listed);
	}

	/** Returns whether one or more recoveries lead from the ancestor to the data set. */
	boolean descendsFrom(long dataSet, long ancestor) {
		Long parent = this.recoveredFrom.get(dataSet);
		return parent != null && (parent == ancestor || descendsFrom(parent, ancestor));
	}

	/**
	 * Simulates an operator's recovery request. Returns the reason if the request is
	 * rejected, or null if it succeeds.
	 */
	@Nullable String recover(ServerListNode server, List<ServerAddress> lost) {
		String refusal = recoveryRefusal(server, lost);
		if (refusal != null) {
			return refusal;
		}
		IdentityFile old = server.disk.identity;
		List<ServerListNode> survivors = running().stream()
			.filter((other) -> other == server
					|| (server.others.contains(other.address) && reaches(server.address, other.address)))
			.filter((other) -> other.disk.identity.dataSet() == old.dataSet())
			.toList();
		require(survivors.stream().noneMatch((other) -> other.disk.isAheadOf(server.disk)),
				() -> server + " recovers, although another has more of the log");
		require(!Objects.requireNonNull(server.disk.voters())
			.isQuorum((voter) -> survivors.stream().anyMatch((other) -> other.peer.equals(voter))),
				() -> server + " recovers, although most voters run");
		List<Long> replaces = server.recovery().dataSetsToReplace();
		wipe(server.address);
		Disk disk = disk(server.address);
		disk.identity = newDataSet(disk.identity, replaces);
		this.recoveredFrom.put(disk.identity.dataSet(), old.dataSet());
		disk.term = 1;
		disk.log.add(new Entry(1, Voters.of(disk.identity.voters())));
		disk.log.add(new Entry(1, null));
		dataSet(disk).committed.addAll(disk.log);
		note(server.address, "recovers as data set " + disk.identity.dataSet());
		start(server.address, server.listed);
		return null;
	}

}
