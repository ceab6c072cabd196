package io.submarine.cluster.internal.server.voters;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.database.DatabaseDriver;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.storage.DiskMonitor;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import io.submarine.cluster.internal.server.storage.ServerStartException.Problem;
import io.submarine.cluster.internal.server.voters.VoterNetwork.DataSet;
import io.submarine.cluster.internal.server.voters.VoterNetwork.Disk;
import io.submarine.cluster.internal.server.voters.VoterNetwork.Entry;
import org.jspecify.annotations.Nullable;

import static io.submarine.cluster.internal.server.voters.VoterNetwork.require;

/**
 * One run of a server: the real {@link VoterDriver}, {@link VoterStep} and
 * {@link ServerReports} on a model of a Raft node. Checks each action against the truth.
 * <p>
 * In the model an election and the copy of a log are one step each. As in JRaft, a node
 * is known by its id but not by its data set, acts on the newest voters in its log,
 * changes them by joint consensus, and leads at its start if it is the only voter.
 */
abstract class VoterNode implements VoterHost {

	private static final DiskMonitor DISK_SPACE = new DiskMonitor(Path.of("data"), 0, () -> 0,
			(path) -> Long.MAX_VALUE);

	private static final String INJECTED = "injected failure";

	private static final Status NO_LEADER = new Status(false, null, 0);

	final ServerAddress address;

	final Disk disk;

	final PeerId peer;

	final VoterDriver driver;

	boolean running = true;

	/** A paused process takes no turn, and does not answer. */
	boolean paused;

	Duration timeoutExtension = Duration.ZERO;

	List<ServerAddress> others = List.of();

	@Nullable String waitingFor;

	/** The addresses to which a firewall drops the report requests of this server. */
	List<ServerAddress> blocked = List.of();

	private final VoterNetwork<?> network;

	final ServerReports reports;

	final Queue<Runnable> loop = new ArrayDeque<>();

	final long createdNanos;

	final boolean stored;

	private Status status = NO_LEADER;

	/** The status while the process is a client. */
	private @Nullable Status asClient;

	private boolean nodeStarted;

	private boolean holdsElections;

	private boolean leader;

	private @Nullable VoterNode following;

	private int commitIndex;

	private @Nullable Entry appliedWrite;

	private @Nullable Change change;

	private boolean deciding;

	/** When this node was last the leader or received a message from one. */
	private long leaderMillis;

	VoterNode(VoterNetwork<?> network, ServerAddress address, Disk disk, List<ServerAddress> listed,
			@Nullable PromotionSettings settings, @Nullable DatabaseDriver database) {
		this.network = network;
		this.address = address;
		this.disk = disk;
		this.peer = disk.identity.peer();
		this.stored = !disk.log.isEmpty();
		this.createdNanos = network.nanoTime();
		long startedMillis = network.wallMillis();
		this.leaderMillis = startedMillis;
		this.reports = new ServerReports(address, DISK_SPACE, 0, () -> report(startedMillis),
				(to, own, answer) -> network.exchange(this, to, own, answer), network);
		this.driver = new VoterDriver(
				new VoterDriver.Run(address, listed, false, false, Duration.ofSeconds(1), this.createdNanos, settings),
				disk.identity, disk.knowsDataNanos != null, this, database, this.reports, this.loop::add, this.loop::add, network,
				network.random);
	}

	/** Where the transport sends the messages for a node; {@code null} if nowhere. */
	abstract @Nullable ServerAddress addressOf(PeerId id);

	/** Checks a change of the voters that the Raft node has accepted. */
	abstract void checkChange(List<PeerId> before, List<PeerId> after);

	/** As leader, it tells a client that its write is on so many disks. */
	abstract void acknowledge(Entry write, int disks);

	/** Checks that this server may become the leader. */
	void checkElection() {
	}

	/** A quorum has confirmed this leader, which can therefore renew locks. */
	void confirmed() {
	}

	/** Returns the number of log entries that this node has applied. */
	int appliedIndex() {
		return this.commitIndex;
	}

	/** Another server has answered. */
	void received(ServerReport report) {
	}

	/** Whether the log of this leader gets to a follower that it reaches. */
	boolean delivers(VoterNode follower) {
		return true;
	}

	/** The newest format level that its release knows. */
	int formatLevel() {
		return 0;
	}

	private ServerReport report(long startedMillis) {
		return this.driver.report().setStartedMillis(startedMillis).setFormatLevel(formatLevel()).build();
	}

	void note(String event) {
		this.network.note(this + " " + event);
	}

	void start() {
		untilCrash(this.driver::start);
	}

	/**
	 * Why an operator may not recover the cluster here; {@code null} if that is allowed.
	 */
	@Nullable String recoveryRefusal(List<ServerAddress> lost) {
		if (this.disk.replaced) {
			return this.driver.recoveryRefusal(lost);
		}
		// The driver would wait for answers in real time.
		this.driver.askOthers();
		return this.driver.recoveryRefusal(lost, this.reports.since(this.createdNanos));
	}

	/** Lets the timer, the loop and the Raft node work. */
	void turn() {
		this.reports.check(1, List::of);
		this.driver.tick();
		decide();
		if (isNodeRunning()) {
			stepNode();
			decide();
		}
		require(!this.running || !this.driver.hasVote() || this.disk.log.size() >= this.disk.owed,
				() -> this + " claims a vote before it has caught up");
	}

	private void decide() {
		while (this.running && !this.loop.isEmpty() && !this.network.mishap(6)) {
			this.deciding = true;
			untilCrash(this.loop.remove());
			this.deciding = false;
		}
	}

	private void untilCrash(Runnable task) {
		try {
			task.run();
		}
		catch (Crash ex) {
			note("crashes within a step");
			this.running = false;
		}
	}

	void mayCrash(int calls) {
		if (this.network.mishap(calls)) {
			throw new Crash();
		}
	}

	/** Ends the present decision, but not the process. */
	void mayFail(int calls) {
		if (this.deciding && this.network.mishap(calls)) {
			note("fails within a step");
			throw new IllegalStateException(INJECTED);
		}
	}

	boolean isClient() {
		return this.asClient != null;
	}

	boolean isNodeRunning() {
		return this.running && this.nodeStarted && !this.disk.replaced;
	}

	/** The running node with this id, if this server reaches it. */
	private @Nullable VoterNode node(PeerId id) {
		if (id.getIdx() == this.peer.getIdx()) {
			return isNodeRunning() ? this : null;
		}
		ServerAddress at = addressOf(id);
		VoterNode other = (at != null && this.network.reaches(this.address, at)) ? this.network.servers.get(at)
				: null;
		return (other != null && other.peer.getIdx() == id.getIdx() && other.isNodeRunning()) ? other : null;
	}

	private void stepNode() {
		if (!this.leader && !hasLeader()) {
			this.following = null;
			this.status = new Status(false, null, this.status.term());
			Voters voters = this.disk.voters();
			if (voters != null && !this.holdsElections && voters.all().contains(this.peer)
					&& !this.network.mishap(2)) {
				elect(voters);
			}
		}
		boolean more = true;
		while (more && this.leader) {
			more = replicate() && !this.network.mishap(2);
		}
	}

	private boolean hasLeader() {
		VoterNode last = this.following;
		return last != null && last.leader && last.running && !last.paused && last.node(this.peer) == this
				&& last.followers().contains(this.peer);
	}

	private void elect(Voters voters) {
		List<VoterNode> granting = voters.all()
			.stream()
			.map(this::node)
			.filter((voter) -> voter != null && !voter.leader && !voter.hasLeader()
					&& voter.disk.requiredForVote().compareTo(this.disk.lastLogId()) <= 0)
			.toList();
		if (!voters.isQuorum((voter) -> granting.contains(node(voter)))) {
			return;
		}
		long term = 1 + granting.stream().mapToLong((voter) -> voter.disk.term).max().orElseThrow();
		for (VoterNode voter : granting) {
			require(voter.disk.log.size() >= voter.disk.owed, () -> voter + " votes before it has caught up");
			voter.disk.term = term;
		}
		requireCommittedEntries();
		checkElection();
		this.leader = true;
		this.following = null;
		this.status = new Status(false, null, this.status.term());
		this.disk.log.add(new Entry(term, voters));
		note("leads");
	}

	private void requireCommittedEntries() {
		List<Entry> committed = this.network.dataSet(this.disk).committed;
		require(this.disk.log.size() >= committed.size()
				&& this.disk.log.subList(0, committed.size()).equals(committed),
				() -> this + " leads without a committed entry");
	}

	private List<PeerId> followers() {
		List<PeerId> voters = Objects.requireNonNull(this.disk.voters()).all();
		return (this.change == null) ? voters
				: Stream.of(voters, this.change.before, this.change.after).flatMap(List::stream).distinct().toList();
	}

	/** Sends the log, commits it, and returns whether an entry was added. */
	private boolean replicate() {
		Voters voters = Objects.requireNonNull(this.disk.voters());
		List<PeerId> alive = new ArrayList<>();
		List<PeerId> matching = new ArrayList<>();
		for (PeerId id : followers()) {
			VoterNode follower = node(id);
			if (follower != null && follower.disk.term > this.disk.term) {
				this.disk.term = follower.disk.term;
				stepDown();
				return false;
			}
			if (follower != null) {
				alive.add(id);
				follower.leaderMillis = this.network.wallMillis();
				if (follower == this || (delivers(follower) && !this.network.mishap(5))) {
					if (follower != this) {
						follower.copy(this);
					}
					matching.add(id);
				}
			}
		}
		if (!voters.isQuorum(alive::contains)) {
			stepDown();
			return false;
		}
		confirmed();
		if (!voters.isQuorum(matching::contains)) {
			return false;
		}
		if (this.commitIndex < this.disk.log.size()) {
			commit(matching);
		}
		return append(voters, alive, matching);
	}

	private void copy(VoterNode from) {
		require(this.disk.identity.dataSet() == from.disk.identity.dataSet(),
				() -> this + " gets entries of another data set from " + from);
		if (this.leader) {
			stepDown();
		}
		this.disk.term = from.disk.term;
		this.disk.log.clear();
		this.disk.log.addAll(from.disk.log);
		this.following = from;
		this.status = new Status(false, from.address, from.disk.term);
		apply(from.commitIndex);
	}

	private void commit(List<PeerId> matching) {
		requireCommittedEntries();
		DataSet dataSet = this.network.dataSet(this.disk);
		for (Entry entry : this.disk.log.subList(dataSet.committed.size(), this.disk.log.size())) {
			if (entry.voters == null) {
				acknowledge(entry, matching.size());
			}
			dataSet.committed.add(entry);
		}
		matching.forEach((id) -> Objects.requireNonNull(node(id)).apply(this.disk.log.size()));
	}

	private void apply(int index) {
		while (this.commitIndex < index) {
			Entry entry = this.disk.log.get(this.commitIndex++);
			if (entry.voters == null) {
				require(entry.formatLevel <= formatLevel(), () -> this + " gets an entry that it cannot read");
				this.appliedWrite = entry;
			}
			else {
				this.driver.decideSoon();
			}
		}
	}

	/** Goes on after all entries are committed. */
	private boolean append(Voters voters, List<PeerId> alive, List<PeerId> matching) {
		if (!this.status.leading() && this.driver.isBootstrapped()) {
			this.status = new Status(true, this.address, this.disk.term);
			return write();
		}
		if (!voters.previous().isEmpty()) {
			return this.disk.log.add(new Entry(this.disk.term, Voters.of(voters.current())));
		}
		if (!voters.current().contains(this.peer)) {
			// As in JRaft, if it was elected in the middle of its own removal.
			stepDown();
			return false;
		}
		Change present = this.change;
		if (present != null) {
			List<PeerId> newcomers = present.after.stream().filter((id) -> !present.before.contains(id)).toList();
			if (voters.current().equals(present.after)) {
				endChange(null);
			}
			else if (!alive.containsAll(newcomers)) {
				endChange("a new server does not answer");
			}
			else if (matching.containsAll(newcomers)) {
				return this.disk.log.add(new Entry(this.disk.term, new Voters(present.after, present.before)));
			}
		}
		return false;
	}

	/** Takes the write of a client, if this server leads. */
	boolean write() {
		if (!this.status.leading()) {
			return false;
		}
		int level = this.disk.formatLevel();
		if (level < formatLevel()) {
			level = Math.max(level, this.driver.formatLevelOfInstances(level));
		}
		return this.disk.log.add(new Entry(this.disk.term, null, level));
	}

	private void endChange(@Nullable String failure) {
		Change ended = this.change;
		this.change = null;
		if (ended != null) {
			ended.done.accept(failure);
		}
	}

	void stepDown() {
		this.leaderMillis = this.network.wallMillis();
		this.leader = false;
		this.status = new Status(false, null, this.status.term());
		endChange("the leader has stepped down");
		this.driver.decideSoon();
	}

	@Override
	public void changeVoters(List<PeerId> before, List<PeerId> after, Consumer<@Nullable String> done) {
		if (!this.leader || this.change != null || !Voters.of(before).equals(this.disk.voters())
				|| this.disk.log.stream().skip(this.commitIndex).anyMatch((entry) -> entry.voters != null)) {
			done.accept("the Raft node is busy");
			return;
		}
		if (before.equals(after)) {
			done.accept(null);
			return;
		}
		note("changes the voters to " + names(after));
		checkChange(before, after);
		this.change = new Change(before, after, done);
	}

	@Override
	public void startNode(@Nullable PeerId firstVoter) {
		require(!this.nodeStarted && !this.disk.replaced, () -> this + " starts its node again");
		mayCrash(20);
		this.nodeStarted = true;
		Voters voters = (firstVoter != null) ? Voters.of(List.of(firstVoter)) : this.disk.voters();
		if (voters != null && voters.all().equals(List.of(this.peer))) {
			elect(voters);
		}
	}

	@Override
	public void transferLeadership(@Nullable ServerAddress successor) {
		// The others do not wait for an election timeout, and so are quicker than this
		// node.
		for (PeerId id : followers()) {
			VoterNode next = node(id);
			if (this.leader && next != null && next != this && (successor == null || successor.equals(next.address))
					&& !next.holdsElections && next.disk.term <= this.disk.term) {
				next.copy(this);
				note("transfers leadership");
				stepDown();
				next.elect(Objects.requireNonNull(next.disk.voters()));
				next.stepNode();
			}
		}
	}

	@Override
	public void voteWith(List<ServerAddress> voters) {
		this.asClient = null;
	}

	@Override
	public void becomeClient(String reason, @Nullable ServerAddress reported, long term, List<ServerAddress> voters) {
		if (this.asClient == null) {
			note("is a client");
		}
		this.asClient = new Status(false, reported, term);
	}

	@Override
	public void waitFor(@Nullable String reason) {
		require(reason == null || !reason.startsWith("this server failed to update its cluster membership")
				|| reason.contains(INJECTED), () -> this + ": " + reason);
		this.waitingFor = reason;
	}

	@Override
	public Status status() {
		if (this.asClient != null) {
			return this.asClient;
		}
		// An instance may follow a leader before it knows its address.
		return (this.following != null && this.status.leader() != null)
				? new Status(false, addressOf(this.following.peer), this.status.term()) : this.status;
	}

	@Override
	public Data data() {
		return new Data(this.stored, this.disk.replaced, this.nodeStarted, !this.disk.log.isEmpty(), this.disk.term);
	}

	@Override
	public Store store() {
		return new Store(this.appliedWrite != null, (this.appliedWrite != null) ? this.appliedWrite.formatLevel : 0,
				(this.appliedWrite != null) ? this.network.storeBytes : 0, 0);
	}

	@Override
	public long leaderlessMillis() {
		return this.leader ? 0 : this.network.wallMillis() - this.leaderMillis;
	}

	@Override
	public boolean isLeader() {
		return this.leader;
	}

	@Override
	public @Nullable Voters loggedVoters() {
		return isNodeRunning() ? this.disk.voters() : null;
	}

	@Override
	public LogId lastLogId() {
		return (isNodeRunning() || this.disk.identity.databaseMode()) ? this.disk.lastLogId() : new LogId();
	}

	@Override
	public Map<ServerAddress, Long> replicationLag(List<PeerId> further) {
		return Map.of();
	}

	@Override
	public boolean isAbsent(ServerAddress server) {
		return !this.network.reaches(this.address, server);
	}

	@Override
	public boolean isPortClosed(ServerAddress server) {
		return false;
	}

	@Override
	public void reportDataLoss(String message) {
		note("logs the error: " + message);
	}

	@Override
	public Duration timeoutExtension() {
		return this.timeoutExtension;
	}

	@Override
	public int connected() {
		int connected = 0;
		for (ServerAddress other : this.others) {
			connected += this.network.reaches(this.address, other) ? 1 : 0;
		}
		return connected;
	}

	@Override
	public List<String> rejectedConnections() {
		return List.of();
	}

	@Override
	public void keepConnected(List<ServerAddress> servers) {
		this.others = servers;
		mayFail(4);
	}

	@Override
	public void suspendElections(boolean hold) {
		mayFail(50);
		this.holdsElections = hold;
	}

	@Override
	public void fail(String reason) {
		throw new AssertionError(this + " fails: " + reason);
	}

	@Override
	public ServerStartException dataIsKnown() {
		return new ServerStartException(Problem.DATA_KNOWN, "data is known", null);
	}

	@Override
	public void setVoters(List<PeerId> voters) {
		// The model reads its log.
	}

	@Override
	public void electNow() {
		// The model has no election timeout.
	}

	@Override
	public void tickSoon() {
		// Each turn ticks.
	}

	@Override
	public void checkBackup() {
		throw new UnsupportedOperationException("the model has no backups");
	}

	@Override
	public void ignoreBackup(String reason) {
		throw new UnsupportedOperationException("the model has no backups");
	}

	/** Voters as name and id, such as {@code a1 b2}. */
	static String names(List<PeerId> voters) {
		return voters.stream()
			.map((voter) -> voter.getIp().startsWith("@") ? voter.getIp() : voter.getIp() + voter.getIdx())
			.sorted()
			.collect(Collectors.joining(" "));
	}

	private record Change(List<PeerId> before, List<PeerId> after, Consumer<@Nullable String> done) {
	}

	/** Ends the process. An error, so that the driver does not catch it. */
	private static final class Crash extends Error {

		Crash() {
			super(null, null, false, false);
		}

	}

}
