package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.ServerAddress;

/**
 * One name behind several caches. Each look-up may get another one, so an answer can be
 * older than the one before it.
 */
final class SimulatedDns {

	/** What the rules assume. */
	static final Duration MAX_DELAY = Duration.ofSeconds(40);

	private final SimulatedNetwork<?> network;

	private final List<Listing> history = new ArrayList<>(List.of(new Listing(Long.MIN_VALUE, List.of())));

	private long leastMillis;

	private long mostMillis;

	SimulatedDns(SimulatedNetwork<?> network) {
		this.network = network;
	}

	void list(List<ServerAddress> addresses) {
		if (!this.history.get(this.history.size() - 1).addresses.equals(addresses)) {
			this.history.add(new Listing(this.network.wallMillis(), addresses));
		}
	}

	/** From now on, the age of each answer is between these. */
	void delay(Duration least, Duration most) {
		this.network.note("the DNS is %s to %s s late".formatted(least.toSeconds(), most.toSeconds()));
		this.leastMillis = least.toMillis();
		this.mostMillis = most.toMillis();
	}

	/** Lets the seed choose how late the answers are. */
	void delayByChance() {
		Duration most = MAX_DELAY.multipliedBy(Math.min(4, this.network.random.nextInt(7))).dividedBy(4);
		delay(this.network.random.nextBoolean() ? most : Duration.ZERO, most);
	}

	/**
	 * Has all caches hold the present addresses, as if these had been listed for long.
	 */
	void refreshCaches() {
		List<ServerAddress> present = this.history.get(this.history.size() - 1).addresses;
		this.history.clear();
		this.history.add(new Listing(Long.MIN_VALUE, present));
	}

	/** The moment whose addresses the next answer has. */
	long cachedMillis() {
		return this.network.wallMillis() - this.network.random.nextLong(this.leastMillis, this.mostMillis + 1);
	}

	List<ServerAddress> listedAt(long millis) {
		int index = this.history.size() - 1;
		while (this.history.get(index).sinceMillis > millis) {
			index--;
		}
		return this.history.get(index).addresses;
	}

	private record Listing(long sinceMillis, List<ServerAddress> addresses) {
	}

}
