package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.entity.LogId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

/**
 * A network and a clock for {@link VoterNode}s. All chance comes from one seed. Knows
 * what each data set has committed, which no server does.
 *
 * @param <N> the kind of server
 */
abstract class VoterNetwork<N extends VoterNode> implements Clock {

	final Random random;

	/** The newest process at each address, running or not. */
	final Map<ServerAddress, N> servers = new TreeMap<>();

	/** The recorded events, which are used for traces and failure messages. */
	final List<String> events = new ArrayList<>();

	/** The data sets in the order of their creation. */
	final List<DataSet> dataSets = new ArrayList<>();

	private final List<Runnable> delayed = new ArrayList<>();

	/** The responses that are delayed for longer than a round. */
	private final List<Overdue> overdue = new ArrayList<>();

	private List<ServerAddress> cutOff = List.of();

	/**
	 * Whether messages are late or lost, threads are busy, and decisions fail or crash
	 * halfway.
	 */
	private boolean unreliable;

	/**
	 * Starts just before the overflow, to expose code that compares clock readings
	 * directly instead of subtracting them.
	 */
	private long nanos = Long.MAX_VALUE - Duration.ofSeconds(5).toNanos();

	private long lastTroubleNanos = this.nanos;

	private long millis;

	VoterNetwork(long seed) {
		this.random = new Random(seed);
		// Reseed the generator, because consecutive seeds produce similar first numbers.
		this.random.setSeed(this.random.nextLong());
	}

	/** Each reading is later than the one before, as on a real machine. */
	@Override
	public long nanoTime() {
		return ++this.nanos;
	}

	@Override
	public long wallMillis() {
		return this.millis;
	}

	/** Makes a server the only voter of a new data set. */
	IdentityFile newDataSet(IdentityFile server, List<Long> replaces) {
		this.dataSets.add(new DataSet(!replaces.isEmpty()));
		return new IdentityFile("test", server.server(), server.id(), this.dataSets.size(), replaces,
				List.of(server.peer()), false);
	}

	DataSet dataSet(Disk disk) {
		return this.dataSets.get((int) disk.identity.dataSet() - 1);
	}

	void note(String event) {
		this.events.add(event);
	}

	static void require(boolean holds, Supplier<String> violation) {
		if (!holds) {
			throw new AssertionError(violation.get());
		}
	}

	/**
	 * Returns the reason why the server rejects a recovery, or null. Faults are suspended
	 * during the call, because a real recovery retries its queries until they arrive.
	 */
	@Nullable String recoveryRefusal(N server, List<ServerAddress> lost) {
		boolean wasUnreliable = this.unreliable;
		this.unreliable = false;
		String refusal = server.recoveryRefusal(lost);
		this.unreliable = wasUnreliable;
		return refusal;
	}

	/**
	 * Partitions the given servers from all other servers. An empty list heals the
	 * network.
	 */
	void cutOff(List<ServerAddress> side) {
		this.cutOff = side;
		this.lastTroubleNanos = nanoTime();
	}

	void setUnreliable(boolean unreliable) {
		this.unreliable = unreliable;
		this.lastTroubleNanos = nanoTime();
	}

	boolean hasBeenReliableSince(long moment) {
		return !this.unreliable && this.cutOff.isEmpty() && moment - this.lastTroubleNanos > 0;
	}

	/**
	 * Returns true with a probability of one in {@code calls} while the cluster is
	 * unreliable, and false otherwise.
	 */
	boolean mishap(int calls) {
		return this.unreliable && this.random.nextInt(calls) == 0;
	}

	boolean isRunning(ServerAddress address) {
		N server = this.servers.get(address);
		return server != null && server.running;
	}

	boolean reaches(ServerAddress from, ServerAddress to) {
		return isRunning(to) && isConnected(from, to);
	}

	boolean isConnected(ServerAddress from, ServerAddress to) {
		return this.cutOff.contains(from) == this.cutOff.contains(to);
	}

	List<N> running() {
		return this.servers.values().stream().filter((server) -> server.running).toList();
	}

	/**
	 * Exchanges reports between two servers. Both the request and the response may be
	 * lost or delayed.
	 */
	void exchange(VoterNode from, ServerAddress to, ServerReport own, Consumer<ServerReport> answer) {
		send(() -> {
			if (reaches(from.address, to)) {
				ServerReport report = this.servers.get(to).driver.answer(own);
				Runnable response = () -> {
					if (from.running) {
						from.received(report);
						answer.accept(report);
					}
				};
				if (mishap(20)) {
					this.overdue.add(new Overdue(this.millis + this.random.nextInt(3_000, 6_000), response));
				}
				else {
					send(response);
				}
			}
		});
	}

	/** Delivers a message now, late or never. */
	private void send(Runnable delivery) {
		if (!mishap(4)) {
			delivery.run();
		}
		else if (!mishap(4)) {
			this.delayed.add(delivery);
		}
	}

	/**
	 * Moves the clock, delivers late messages, and gives each server a turn.
	 * @param between runs before each turn
	 */
	void round(Duration duration, Runnable between) {
		this.nanos += duration.toNanos();
		this.millis += duration.toMillis();
		List<Runnable> late = new ArrayList<>(this.delayed);
		this.delayed.clear();
		this.overdue.stream()
			.filter((response) -> response.dueMillis <= this.millis)
			.forEach((response) -> late.add(response.delivery));
		this.overdue.removeIf((response) -> response.dueMillis <= this.millis);
		Collections.shuffle(late, this.random);
		late.forEach(this::send);
		List<N> order = new ArrayList<>(running());
		if (this.unreliable) {
			Collections.shuffle(order, this.random);
		}
		for (N server : order) {
			between.run();
			if (server.running) {
				server.turn();
			}
		}
	}

	private record Overdue(long dueMillis, Runnable delivery) {
	}

	/** A Raft log entry. Log entries are compared by identity. */
	static final class Entry {

		final long term;

		/** The voters of a configuration entry, or {@code null} for a client's write. */
		final @Nullable Voters voters;

		Entry(long term, @Nullable Voters voters) {
			this.term = term;
			this.voters = voters;
		}

	}

	/**
	 * Records what a data set has actually committed, regardless of what individual
	 * servers know.
	 */
	static final class DataSet {

		final List<Entry> committed = new ArrayList<>();

		final boolean recovered;

		DataSet(boolean recovered) {
			this.recovered = recovered;
		}

	}

	/** The persistent state of a server, which survives a crash. */
	static final class Disk {

		final List<Entry> log = new ArrayList<>();

		IdentityFile identity;

		long term;

		boolean replaced;

		/** The time at which the server recorded that its cluster holds data. */
		@Nullable Long knowsDataNanos;

		/**
		 * The number of log entries that were committed when the server joined. Only the
		 * invariant checks use this field.
		 */
		int owed;

		/**
		 * Whether the server has learned of its removal and has stored its identity since
		 * then. Only the invariant checks use this field.
		 */
		boolean knowsRemoval;

		Disk(IdentityFile identity) {
			this.identity = identity;
		}

		@Nullable Voters voters() {
			for (int i = this.log.size() - 1; i >= 0; i--) {
				if (this.log.get(i).voters != null) {
					return this.log.get(i).voters;
				}
			}
			return null;
		}

		LogId lastLogId() {
			return new LogId(this.log.size(), this.log.isEmpty() ? 0 : this.log.get(this.log.size() - 1).term);
		}

		/**
		 * Returns the log position that a candidate needs to get this server's vote. As
		 * in {@code VoteRules}, that is the end of the log or, for a removed server, the
		 * joint configuration that started its removal.
		 */
		LogId requiredForVote() {
			List<Entry> changes = this.log.stream().filter((entry) -> entry.voters != null).toList();
			if (changes.size() > 1) {
				Voters newest = changes.get(changes.size() - 1).voters;
				Entry before = changes.get(changes.size() - 2);
				if (newest.previous().isEmpty() && !newest.current().contains(this.identity.peer())
						&& !before.voters.previous().isEmpty()) {
					return new LogId(this.log.indexOf(before) + 1, before.term);
				}
			}
			return lastLogId();
		}

		boolean isAheadOf(Disk other) {
			return lastLogId().compareTo(other.lastLogId()) > 0;
		}

	}

}
