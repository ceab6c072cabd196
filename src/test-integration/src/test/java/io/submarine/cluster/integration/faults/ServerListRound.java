package io.submarine.cluster.integration.faults;

import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

import static io.submarine.cluster.integration.faults.ServerListFault.LEADER_PAUSED;
import static io.submarine.cluster.integration.faults.ServerListFault.MINORITY_CUT_OFF_AMONG_CLIENTS;
import static io.submarine.cluster.integration.faults.ServerListFault.MINORITY_PAUSED_WITH_CLIENT;

/**
 * Faults and a change of the voters, after which a cluster with a server list has to
 * recover.
 *
 * @param faults the faults, which overlap
 * @param change what happens to the voters meanwhile
 * @param servers the number of servers after the round
 * @param seed the seed for the choices within the round, such as the affected hosts
 */
record ServerListRound(List<ServerListFault> faults, Change change, int servers, long seed) {

	/** The number of rounds with which every run starts, regardless of its duration. */
	static final int ESSENTIAL = 3;

	/** Returns an endless sequence that starts with the essential rounds. */
	static Iterator<ServerListRound> sequence(int servers, Random random) {
		Stream<ServerListRound> essential = Stream.of(
				new ServerListRound(List.of(MINORITY_PAUSED_WITH_CLIENT), Change.NONE, servers, random.nextLong()),
				new ServerListRound(List.of(MINORITY_CUT_OFF_AMONG_CLIENTS), Change.NONE, servers, random.nextLong()),
				new ServerListRound(List.of(LEADER_PAUSED), Change.LOST_DISK, servers, random.nextLong()));
		return Stream.concat(essential, randomRounds(servers, random)).iterator();
	}

	/**
	 * At least every fourth of these rounds changes the voters, and a third of the rounds
	 * have two faults. A cluster of another size than the given one soon returns to that
	 * size, because the way of a read can depend on it.
	 */
	private static Stream<ServerListRound> randomRounds(int servers, Random random) {
		Iterator<ServerListFault> faults = FaultRound.shuffled(Stream.of(ServerListFault.values()), random);
		Iterator<Change> changes = FaultRound.shuffled(Stream.of(Change.values())
			.flatMap((change) -> (change == Change.NONE) ? Stream.generate(() -> change).limit(9) : Stream.of(change)),
				random);
		List<Integer> otherSizes = Stream.of(3, 4, 5).filter((size) -> size != servers).toList();
		return Stream.iterate(new ServerListRound(List.of(), Change.NONE, servers, 0), (last) -> {
			Change change = (last.servers() != servers && random.nextBoolean()) ? Change.RESIZE : changes.next();
			int resized = (last.servers() != servers) ? servers : otherSizes.get(random.nextInt(otherSizes.size()));
			return new ServerListRound(Stream.generate(faults::next).limit((random.nextInt(3) == 0) ? 2 : 1).toList(),
					change, (change == Change.RESIZE) ? resized : last.servers(), random.nextLong());
		}).skip(1);
	}

	@Override
	public String toString() {
		return this.faults + ((this.change == Change.NONE) ? "" : " during " + this.change)
				+ " (%s servers)".formatted(this.servers);
	}

	/** The changes that {@link VoterChanges} can make. */
	enum Change {

		NONE,

		/** A server restarts with an empty data directory. */
		LOST_DISK,

		/** Servers are added or removed. */
		RESIZE,

		/** A server is replaced with one at another address. */
		REPLACE

	}

}
