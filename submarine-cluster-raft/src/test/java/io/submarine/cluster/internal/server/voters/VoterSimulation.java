package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.voters.VoterNetwork.Disk;
import io.submarine.cluster.internal.server.voters.VoterNetwork.Entry;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;

import static io.submarine.cluster.internal.server.voters.VoterNetwork.require;

/**
 * The run of one seed: a cluster begins, suffers faults, and must settle when they end.
 * {@link ServerListNode} checks safety at each step. A cluster that has kept the disks of
 * a majority must settle by itself and with all its data; any other may need an operator.
 */
final class VoterSimulation {

	private static final List<ServerAddress> MACHINES = ServerListCluster.addresses("abcde");

	/**
	 * A server that does not belong to the cluster, but lists one of the cluster's
	 * servers by mistake.
	 */
	private static final ServerAddress STRANGER = ServerListCluster.address('x');

	private static final int ROUNDS_WITH_FAULTS = 10;

	private static final int ROUNDS_TO_SETTLE = 60;

	/**
	 * The number of rounds before the operator intervenes, which is long enough for old
	 * reports to expire.
	 */
	private static final int ROUNDS_BEFORE_OPERATOR = 4;

	private final ServerListCluster cluster;

	private final Random random;

	/** The server list that a server gets at its next start. */
	private List<ServerAddress> list;

	/**
	 * Whether more was lost than a cluster tolerates, or an operator has recovered it.
	 */
	private boolean damaged;

	/**
	 * A server that stays off until the recovered cluster has copied its data to others.
	 */
	private @Nullable ServerAddress missing;

	VoterSimulation(long seed) {
		this.cluster = new ServerListCluster(seed);
		this.random = this.cluster.random;
		this.list = MACHINES.subList(0, (this.random.nextInt(4) == 0) ? 4 : 3);
	}

	List<String> events() {
		return this.cluster.events;
	}

	void run() {
		this.list.forEach(this::start);
		// In most runs, the bootstrap completes before the faults start.
		if (this.random.nextInt(4) > 0) {
			settle();
		}
		this.cluster.setUnreliable(this.random.nextInt(4) > 0);
		for (int round = 0; round < ROUNDS_WITH_FAULTS; round++) {
			this.cluster.round(Duration.ofMillis(200 + this.random.nextInt(700)), this::mayFail);
		}
		this.cluster.events.add("faults end");
		this.cluster.setUnreliable(false);
		this.cluster.cutOff(List.of());
		this.cluster.stop(STRANGER);
		settle();
		require(this.damaged || this.cluster.dataSets.stream()
			.filter((dataSet) -> dataSet.committed.stream().anyMatch((entry) -> entry.voters == null))
			.count() == 1, () -> "two data sets have acknowledged writes");
	}

	private void mayFail() {
		ServerAddress server = pick(List.copyOf(this.cluster.servers.keySet()));
		switch (this.random.nextInt(36)) {
			case 0, 1 -> {
				this.cluster.note(server, "crashes");
				this.cluster.stop(server);
			}
			case 2, 3 -> start(server);
			case 4, 5, 6, 7, 8, 9, 10, 11, 12,
					13 ->
				MACHINES.stream()
					.filter(this::needsStart)
					.skip(this.random.nextInt(2))
					.findFirst()
					.ifPresent(this::start);
			case 14 -> {
				List<ServerAddress> side = MACHINES.stream()
					.filter((machine) -> machine.equals(server) || this.random.nextInt(4) == 0)
					.toList();
				this.cluster.events.add("cut off: " + side);
				this.cluster.cutOff(side);
			}
			case 15, 16, 17 -> this.cluster.cutOff(List.of());
			case 18, 19 -> {
				if (toleratesLoss(server)) {
					loseDisk(server);
				}
			}
			case 20, 21 -> changeList();
			case 22 -> disaster();
			case 23, 24 -> {
				if (this.damaged && this.cluster.isRunning(server)) {
					recover(this.cluster.servers.get(server));
				}
			}
			case 25 -> {
				if (!this.cluster.isRunning(STRANGER) && this.random.nextInt(3) == 0) {
					this.cluster.start(STRANGER, List.of(pick(this.list), STRANGER, ServerListCluster.address('y')));
				}
			}
			case 26, 27, 28, 29, 30, 31 -> this.cluster.running().forEach(ServerListNode::write);
			default -> {
			}
		}
	}

	private <T> T pick(List<T> choices) {
		return choices.get(this.random.nextInt(choices.size()));
	}

	private void start(ServerAddress server) {
		if (!server.equals(STRANGER)) {
			this.cluster.note(server, "starts with " + this.list);
			this.cluster.start(server, this.list);
		}
	}

	/**
	 * Returns whether a server must be started or restarted. A server that was removed
	 * from the server list keeps running with the new list, as the guide recommends.
	 */
	private boolean needsStart(ServerAddress address) {
		ServerListNode server = this.cluster.servers.get(address);
		return !address.equals(this.missing) && ((server != null) ? !server.running || !server.listed.equals(this.list)
				: this.list.contains(address));
	}

	private void loseDisk(ServerAddress server) {
		this.cluster.note(server, "loses its disk");
		this.cluster.wipe(server);
	}

	/**
	 * Returns whether every configuration that may still be in use contains at least
	 * three voters, all of which still have their disks.
	 */
	private boolean toleratesLoss(ServerAddress server) {
		if (this.cluster.dataSets.isEmpty()) {
			return true;
		}
		List<Entry> committed = this.cluster.dataSets.get(this.cluster.dataSets.size() - 1).committed;
		List<Voters> sets = new ArrayList<>();
		committed.stream()
			.map((entry) -> entry.voters)
			.filter(Objects::nonNull)
			.reduce((older, newer) -> newer)
			.ifPresent(sets::add);
		if (sets.isEmpty() || server.equals(STRANGER)) {
			return false;
		}
		// A lagging voter still uses an older configuration.
		for (PeerId voter : sets.get(0).all()) {
			sets.add(Objects.requireNonNullElse(this.cluster.disk(PeerIds.address(voter)).voters(),
					Voters.of(List.of())));
		}
		return sets.stream()
			.allMatch((voters) -> voters.current().size() > 2 && voters.previous().isEmpty()
					&& voters.all().stream().allMatch(this::hasDisk));
	}

	private boolean hasDisk(PeerId voter) {
		return this.cluster.disk(PeerIds.address(voter)).identity.id() == voter.getIdx();
	}

	/** Adds, removes or replaces one server, once the last change is complete. */
	private void changeList() {
		if (!isSettled()) {
			return;
		}
		List<ServerAddress> next = new ArrayList<>(this.list);
		if (next.size() == 3 || this.random.nextInt(3) == 0) {
			next.add(pick(MACHINES.stream().filter((machine) -> !this.list.contains(machine)).toList()));
		}
		if (next.size() > 4 || this.list.size() == 4 || this.random.nextBoolean()) {
			next.remove(pick(this.list));
		}
		this.list = next.stream().sorted().toList();
		this.cluster.events.add("the list is now " + this.list);
	}

	/**
	 * Simulates the loss of a majority. The affected servers either lose their disks, or
	 * crash and may return with their disks later.
	 */
	private void disaster() {
		if (this.random.nextInt(3) == 0) {
			this.damaged = true;
			ServerAddress survivor = pick(this.list);
			for (ServerAddress server : this.list) {
				if (!server.equals(survivor) && this.random.nextBoolean()) {
					this.cluster.note(server, "crashes");
					this.cluster.stop(server);
				}
				else if (!server.equals(survivor)) {
					loseDisk(server);
				}
			}
		}
		else if (this.damaged) {
			List<Disk> withData = this.cluster.disks().stream().filter((disk) -> !disk.log.isEmpty()).toList();
			withData.forEach((disk) -> loseDisk(disk.identity.server()));
		}
	}

	/**
	 * Requests a recovery that declares all wiped or unreachable voters as lost, even
	 * voters that are only partitioned.
	 */
	private @Nullable String recover(ServerListNode server) {
		List<PeerId> voters = Objects.requireNonNullElse(server.disk.voters(), Voters.of(List.of())).all();
		return this.cluster.recover(server,
				PeerIds.addresses(voters.stream()
					.filter((voter) -> !hasDisk(voter) || !this.cluster.reaches(server.address, PeerIds.address(voter)))
					.toList()));
	}

	private void settle() {
		for (int round = 1; !isSettled(); round++) {
			require(round <= ROUNDS_TO_SETTLE,
					() -> "the cluster does not settle: " + this.cluster.running()
						.stream()
						.map((server) -> server + " waits for: " + server.waitingFor)
						.toList());
			if (this.damaged && round % ROUNDS_BEFORE_OPERATOR == 0) {
				operate();
			}
			if (this.cluster.running()
				.stream()
				.anyMatch((server) -> server.status().leading() && server.driver.otherVoters().size() > 1)) {
				this.missing = null;
			}
			MACHINES.stream().filter(this::needsStart).forEach(this::start);
			this.cluster.round(Duration.ofMillis(1100), () -> {
			});
		}
		this.missing = null;
	}

	/**
	 * Acts as an operator who follows the advice of the health endpoint. The operator
	 * deletes the data of other data sets, recovers the cluster, or starts from scratch.
	 */
	private void operate() {
		List<Disk> disks = this.cluster.disks();
		long newest = disks.stream()
			.filter((disk) -> !disk.log.isEmpty() && !disk.replaced && this.list.contains(disk.identity.server()))
			.mapToLong((disk) -> disk.identity.dataSet())
			.max()
			.orElse(0);
		List<Disk> wrong = disks.stream()
			.filter((disk) -> newest == 0
					|| (!disk.log.isEmpty() && (disk.replaced || disk.identity.dataSet() != newest)))
			.toList();
		for (Disk disk : wrong) {
			this.cluster.note(disk.identity.server(), "is emptied by the operator");
			this.cluster.wipe(disk.identity.server());
		}
		if (wrong.isEmpty()) {
			recoverAnywhere();
		}
	}

	/**
	 * Tries a recovery on each server. The most up-to-date log may be on a server that
	 * was about to be removed. The other servers then refer the operator to that server,
	 * which must first be added back to the server list.
	 */
	private void recoverAnywhere() {
		for (ServerListNode server : this.cluster.running()) {
			String refusal = recover(server);
			if (refusal == null) {
				if (this.list.size() > 3) {
					this.missing = pick(this.list.stream().filter((other) -> !other.equals(server.address)).toList());
					this.cluster.stop(this.missing);
				}
				return;
			}
			if (refusal.startsWith("this server is not on its own server list")) {
				this.list = Stream.concat(this.list.stream(), Stream.of(server.address)).sorted().toList();
				return;
			}
		}
	}

	/**
	 * Returns whether exactly the listed servers are voters, and each of them knows that
	 * it is a voter, is not waiting for anything, and stores all committed log entries.
	 */
	private boolean isSettled() {
		ServerListNode leader = this.cluster.running()
			.stream()
			.filter((server) -> server.status().leading() && this.list.contains(server.address))
			.findFirst()
			.orElse(null);
		if (leader == null || MACHINES.stream().anyMatch(this::needsStart)) {
			return false;
		}
		Voters voters = Objects.requireNonNull(leader.disk.voters());
		List<Entry> committed = this.cluster.dataSet(leader.disk).committed;
		return PeerIds.addresses(voters.all()).equals(this.list) && voters.all().stream().allMatch(this::hasDisk)
				&& this.cluster.running()
					.stream()
					.allMatch((server) -> this.list.contains(server.address) ? server.driver.hasVote()
							&& !server.isClient() && server.waitingFor == null && server.disk.log.equals(committed)
							: !server.driver.hasVote());
	}

}
