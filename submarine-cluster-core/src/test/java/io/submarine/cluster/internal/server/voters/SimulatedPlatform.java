package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.voters.Decision.Wait;
import io.submarine.cluster.internal.server.voters.SimulatedContainer.Release;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@link SimulatedContainer}s under one DNS name, as Kubernetes or Compose does,
 * while a client writes. In each run it checks that
 * <ul>
 * <li>no two data sets acknowledge writes side by side, or while a lock of the other may
 * be held</li>
 * <li>an acknowledged write is lost only with every disk that has it</li>
 * <li>the cluster {@linkplain #settle settles} with the right number of voters.</li>
 * </ul>
 * {@link SimulatedNode} and {@link SimulatedInstance} check that successive majorities
 * meet, and that each leader has all that its data set has committed.
 */
final class SimulatedPlatform extends SimulatedNetwork<SimulatedInstance> {

	static final ServerAddress NAME = new ServerAddress("shop", 1);

	private static final Duration PATIENCE = Duration.ofMinutes(6);

	/** True for Kubernetes, and false for Compose. */
	final boolean ephemeral;

	final SimulatedDns dns = new SimulatedDns(this);

	/** Those that exist, in the order of their creation. */
	final List<SimulatedContainer> containers = new ArrayList<>();

	/** Whether a connection to a server that is paused or cut off counts as down. */
	final boolean noticesSilence = this.random.nextBoolean();

	/** The setting of the instances that start next. */
	int voters = 3;

	Duration bootstrapDelay = Duration.ZERO;

	Duration heartbeatTimeout = Duration.ofSeconds(9);

	/** All reasons for which an instance has waited so far. */
	final Set<Reason> reasons = EnumSet.noneOf(Reason.class);

	/** Among how many zones new containers are spread. */
	int zones = 3;

	/** How long an instance that stops waits for another one. */
	Duration stopTimeout = Duration.ofSeconds(30);

	/** After this time, a process that stops is killed, also during a copy. */
	Duration gracePeriod = Duration.ofHours(1);

	/** A new container takes from this time to ten seconds until its port is open. */
	int leastStartSeconds = 1;

	/** How long a newcomer needs to get the data. */
	Duration copyTime = Duration.ZERO;

	/** Whether the log of a leader gets to a follower. */
	BiPredicate<SimulatedNode, SimulatedNode> delivers = (leader, follower) -> true;

	/** Whether a new address is the lowest that is free, or one that was never used. */
	boolean reusesAddresses = this.random.nextInt(4) > 0;

	/** False where the rules do not promise that there is only one. */
	boolean checksDataSets = true;

	/**
	 * Whether a pod may get an answer from before its time that lists its address, and no
	 * pod of then. It takes itself for the first one, unless another instance asks it. So
	 * without a bootstrap delay, the rules do not tolerate a further fault at that
	 * moment.
	 */
	boolean misleadsNewPods = true;

	/** Runs before each round. */
	Runnable controller = () -> {
	};

	/** Divides the time between two ticks of a stable server, so that none is late. */
	private final Duration roundTime = Duration.ofMillis((this.random.nextInt(4) == 0) ? 250 : 750);

	/** The acknowledged writes, without those that are lost. */
	private final Set<Entry> writes = new LinkedHashSet<>();

	private int lostWrites;

	private long acknowledgingDataSet;

	private long acknowledgedMillis;

	/** Until when a client with a very long heartbeat timeout trusts its lock. */
	private long clientTrustsUntilMillis;

	private int lastContainer;

	private int lastAddress;

	private int lastId;

	SimulatedPlatform(long seed, boolean ephemeral) {
		super(seed);
		this.ephemeral = ephemeral;
	}

	@Override
	void note(String event) {
		super.note(wallMillis() / 1000.0 + " s: " + event);
	}

	/** Gives the instances that start next the times in {@code deployment.yml}. */
	void useManifest() {
		// What the preStop pause leaves of it.
		this.gracePeriod = Duration.ofSeconds(110);
		this.bootstrapDelay = Duration.ofSeconds(40);
		this.stopTimeout = Duration.ofSeconds(75);
	}

	InstanceSettings settings(SimulatedContainer container) {
		return new InstanceSettings(container.dnsName, this.voters, container.zone, container.ephemeral,
				this.bootstrapDelay, container.heartbeatTimeout, this.stopTimeout, () -> lookUp(container));
	}

	List<ServerAddress> lookUp(SimulatedContainer asking) {
		if (asking.wrongDns != null) {
			return asking.wrongDns;
		}
		long cached = (asking.cachedMillis == null) ? this.dns.cachedMillis()
				: Math.max(asking.cachedMillis, wallMillis() - SimulatedDns.MAX_DELAY.toMillis());
		List<ServerAddress> answer = this.dns.listedAt(cached);
		boolean misleads = answer.contains(asking.address) && asking.createdMillis >= cached && this.containers.stream()
			.noneMatch(
					(other) -> other.createdMillis < cached && other.address != null && answer.contains(other.address));
		return (misleads && !this.misleadsNewPods) ? this.dns.listedAt(wallMillis()) : answer;
	}

	SimulatedContainer create(Release release) {
		SimulatedContainer container = new SimulatedContainer(this, "c" + ++this.lastContainer, release);
		this.containers.add(container);
		note("%s is created with release %s".formatted(container, release.number()));
		return container;
	}

	ServerAddress freeAddress() {
		int number = this.reusesAddresses ? 1 : this.lastAddress + 1;
		while (addresses((container) -> true).contains(address(number))) {
			number++;
		}
		this.lastAddress = Math.max(this.lastAddress, number);
		return address(number);
	}

	private static ServerAddress address(int number) {
		return new ServerAddress("ip" + number, NAME.port());
	}

	private List<ServerAddress> addresses(Predicate<SimulatedContainer> selector) {
		return this.containers.stream()
			.filter(selector)
			.map((container) -> container.address)
			.filter(Objects::nonNull)
			.toList();
	}

	/** The ids differ, and their order is not that of their creation. */
	IdentityFile newIdentity(ServerAddress address) {
		return new IdentityFile("test", address, true, this.random.nextInt(1, 10) * 1000 + ++this.lastId, 0, List.of(),
				List.of(), false);
	}

	/** An instance keeps its id only once it has noted a data set. */
	IdentityFile atStart(IdentityFile stored, ServerAddress address) {
		return (stored.dataSet() == 0) ? newIdentity(address) : new IdentityFile(stored.cluster(), address, true,
				stored.id(), stored.dataSet(), stored.replaces(), stored.voters(), stored.removed());
	}

	/** Makes an instance the only voter of a new data set, with the writes in its log. */
	void begin(SimulatedContainer container, IdentityFile identity, List<Long> replaces) {
		Disk disk = container.disk;
		if (disk.log.isEmpty()) {
			disk.log.addAll(disk.newest().log);
		}
		disk.identity = newDataSet(identity, replaces);
		note("%s %s data set %s as %s".formatted(container, replaces.isEmpty() ? "founds" : "recovers as",
				number(disk.identity.dataSet()), SimulatedNode.names(disk.identity.voters())));
		Set<Entry> lost = new LinkedHashSet<>(this.writes);
		disk.log.forEach(lost::remove);
		for (SimulatedContainer other : this.containers) {
			require(!this.checksDataSets || Collections.disjoint(lost, other.disk.newest().log),
					() -> container + " begins a data set without acknowledged writes that " + other + " has");
		}
		this.writes.removeAll(lost);
		this.lostWrites += lost.size();
		disk.log.removeIf((entry) -> entry.voters != null);
		disk.log.add(new Entry(1, Voters.of(disk.identity.voters())));
		disk.term = 1;
		dataSet(disk).revision = wallMillis() * 1000;
		dataSet(disk).committed.addAll(disk.log);
	}

	void acknowledged(SimulatedInstance leader, Entry write) {
		long dataSet = leader.disk.identity.dataSet();
		long before = this.acknowledgingDataSet;
		require(!this.checksDataSets || before == 0 || before == dataSet
				|| (before < dataSet && wallMillis() >= this.clientTrustsUntilMillis),
				() -> "the data sets %s and %s both acknowledge writes".formatted(number(before), number(dataSet)));
		this.clientTrustsUntilMillis = wallMillis() + leader.lockTrustMillis();
		renewLocks(leader);
		this.acknowledgingDataSet = dataSet;
		this.acknowledgedMillis = wallMillis();
		this.writes.add(write);
	}

	/**
	 * Renews the lock of every instance that reaches the leader, and checks that no
	 * instance still trusts a lock of another data set, which this leader could grant
	 * again.
	 */
	private void renewLocks(SimulatedInstance leader) {
		long dataSet = leader.disk.identity.dataSet();
		for (SimulatedContainer holder : this.containers) {
			require(!this.checksDataSets || holder.lockDataSet == 0 || holder.lockDataSet == dataSet
					|| wallMillis() >= holder.lockTrustedUntilMillis,
					() -> holder + " still trusts a lock of another data set");
			SimulatedInstance server = holder.server;
			if (server != null && holder.disk.identity.dataSet() == dataSet
					&& reaches(leader.address, server.address)) {
				holder.lockDataSet = dataSet;
				holder.lockTrustedUntilMillis = wallMillis()
						+ Math.min(server.lockTrustMillis(), leader.lockTrustMillis());
			}
		}
	}

	void noteReasons(Object detail) {
		if (detail instanceof Wait wait) {
			this.reasons.add(wait.reason());
			wait.details().forEach(this::noteReasons);
		}
	}

	/**
	 * Creates a pod that has the same configuration as the others, but that DNS does not
	 * list.
	 */
	SimulatedContainer createUnlisted() {
		SimulatedContainer worker = create(Release.FIRST);
		worker.listed = false;
		return worker;
	}

	/** Partitions the leader, which appends many log entries before it notices. */
	void cutOffBusyLeader() {
		SimulatedInstance leader = findLeader();
		if (leader != null) {
			cutOff(leader.container);
			for (int i = 0; i < 100; i++) {
				leader.write();
			}
		}
	}

	/** The owner no longer wants what has been written so far. */
	void abandonWrites() {
		this.writes.clear();
	}

	int lostWrites() {
		return this.lostWrites;
	}

	void round() {
		this.controller.run();
		this.containers.forEach(SimulatedContainer::turn);
		this.containers.removeIf(SimulatedContainer::isGone);
		this.dns.list(addresses((container) -> container.listed));
		if (this.random.nextBoolean()) {
			running().stream().filter((server) -> !server.paused).forEach(SimulatedNode::write);
		}
		round(this.roundTime, () -> {
		});
	}

	void run(Duration duration) {
		long end = wallMillis() + duration.toMillis();
		while (wallMillis() < end) {
			round();
		}
	}

	/** Runs for a time that the seed chooses. */
	void runSeconds(int least, int most) {
		run(seconds(least, most));
	}

	Duration seconds(int least, int most) {
		return Duration.ofMillis(this.random.nextLong(least * 1000L, most * 1000L));
	}

	<T> T pick(List<T> choices) {
		return choices.get(this.random.nextInt(choices.size()));
	}

	void runUntil(String goal, BooleanSupplier reached) {
		long end = wallMillis() + PATIENCE.toMillis();
		while (!reached.getAsBoolean()) {
			require(wallMillis() < end, () -> "it waits in vain until " + goal + ": "
					+ this.containers.stream().map(SimulatedContainer::describe).toList());
			round();
		}
	}

	/** Runs until the cluster is settled, and checks that it has the writes. */
	void settle(BooleanSupplier complete) {
		runUntil("the cluster settles", () -> complete.getAsBoolean() && isSettled());
		require(Set.copyOf(leader().disk.log).containsAll(this.writes), () -> "acknowledged writes are missing");
		long revision = dataSet(leader().disk).revision;
		require(this.dataSets.stream().allMatch((other) -> other.revision <= revision),
				() -> "fencing tokens have decreased");
	}

	/**
	 * Whether all instances are ready and in one data set, which takes writes, and as
	 * many vote as are wanted. A lost voter may stay while nobody can take its place.
	 */
	boolean isSettled() {
		SimulatedInstance leader = findLeader();
		if (leader == null || this.acknowledgedMillis != wallMillis()) {
			return false;
		}
		Voters logged = Objects.requireNonNull(leader.disk.voters());
		List<PeerId> voting = voters().stream().map((voter) -> voter.disk.identity.peer()).toList();
		return logged.previous().isEmpty() && logged.current().containsAll(voting)
				&& logged.current().size() <= this.voters
				&& voting.size() >= Math.min(this.voters,
						this.containers.stream().filter((container) -> container.listed).count())
				&& this.containers.stream()
					.allMatch((container) -> container.isReady()
							&& container.disk.identity.dataSet() == leader.disk.identity.dataSet());
	}

	@Nullable SimulatedInstance findLeader() {
		return running().stream().filter((server) -> server.status().leading()).findFirst().orElse(null);
	}

	SimulatedInstance leader() {
		return Objects.requireNonNull(findLeader(), "no instance leads");
	}

	/** The containers that claim a vote, in an order that the seed chooses. */
	List<SimulatedContainer> shuffledVoters() {
		List<SimulatedContainer> voting = new ArrayList<>(voters());
		Collections.shuffle(voting, this.random);
		return voting;
	}

	List<SimulatedContainer> voters() {
		return this.containers.stream().filter(SimulatedContainer::hasVote).toList();
	}

	void cutOff(SimulatedContainer... side) {
		List<ServerAddress> addresses = new ArrayList<>();
		for (SimulatedContainer container : side) {
			if (container.address != null) {
				addresses.add(container.address);
			}
		}
		note("cut off: " + addresses);
		cutOff(addresses);
	}

}
