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
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.storage.DiskMonitor;
import io.submarine.cluster.internal.server.voters.VoterNetwork.DataSet;
import io.submarine.cluster.internal.server.voters.VoterNetwork.Disk;
import io.submarine.cluster.internal.server.voters.VoterNetwork.Entry;
import io.submarine.cluster.internal.transport.raft.PeerConnections;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;

import static io.submarine.cluster.internal.server.voters.VoterNetwork.require;

/**
 * Simulates a server from startup to shutdown. It runs the real {@link VoterDriver},
 * {@link VoterStep} and {@link ServerReports} on a model of a Raft node, and checks each
 * action against the global state of the simulation.
 * <p>
 * In the model, an election and the replication of a log each take one step. As in JRaft,
 * a node is identified by its ID regardless of its data set, uses the newest
 * configuration in its log, changes membership by joint consensus, and becomes the leader
 * at startup if it is the only voter.
 */
abstract class VoterNode implements NodeAccess, PeerConnections, StorageAccess, ServerAccess {

	private static final DiskMonitor DISK_SPACE = new DiskMonitor(Path.of("data"), 0, () -> 0,
			(path) -> Long.MAX_VALUE);

	private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

	private static final String INJECTED = "injected failure";

	private static final Status NO_LEADER = new Status(false, null, 0);

	final ServerAddress address;

	final Disk disk;

	final PeerId peer;

	/** The driver, which the constructor of the subclass creates. */
	VoterDriver driver;

	final VoterDriver.Run run;

	boolean running = true;

	List<ServerAddress> others = List.of();

	@Nullable String waitingFor;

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

	VoterNode(VoterNetwork<?> network, ServerAddress address, Disk disk, List<ServerAddress> listed) {
		this.network = network;
		this.address = address;
		this.disk = disk;
		this.peer = disk.identity.peer();
		this.stored = !disk.log.isEmpty();
		this.createdNanos = network.nanoTime();
		long startedMillis = network.wallMillis();
		this.reports = new ServerReports(address, DISK_SPACE, 0, () -> report(startedMillis),
				(to, own, answer) -> network.exchange(this, to, own, answer), network);
		this.run = new VoterDriver.Run("simulation", address, listed, false, false, ELECTION_TIMEOUT,
				this.createdNanos);
	}

	/** Checks a membership change that the Raft node has accepted. */
	abstract void checkChange(List<PeerId> before, List<PeerId> after);

	/**
	 * Called when this leader acknowledges a write that is stored on the given number of
	 * disks.
	 */
	abstract void acknowledge(Entry write, int disks);

	/** Checks that this server may become the leader. */
	void checkElection() {
	}

	/** Called when another server has responded with its report. */
	void received(ServerReport report) {
	}

	private ServerReport report(long startedMillis) {
		return new VoterReporter(this.driver, this, this, this, this.reports).report()
			.setStartedMillis(startedMillis)
			.build();
	}

	RecoveryCheck recovery() {
		return new RecoveryCheck(this.driver, this, this.reports, this.network);
	}

	void note(String event) {
		this.network.note(this + " " + event);
	}

	void start() {
		untilCrash(this.driver::start);
	}

	/**
	 * Returns the reason why an operator cannot recover the cluster from this server, or
	 * {@code null} if a recovery is allowed.
	 */
	@Nullable String recoveryRefusal(List<ServerAddress> lost) {
		RecoveryCheck check = recovery();
		if (this.disk.replaced) {
			return check.refusal(lost);
		}
		// We query the other servers here, because the driver would wait for their
		// responses in real time.
		this.driver.askOthers();
		return check.refusal(lost, this.reports.since(this.createdNanos));
	}

	/** Runs one step of the timer, the event loop and the Raft node. */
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

	/**
	 * Randomly aborts the current decision with an exception, without crashing the
	 * process.
	 */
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

	/** Returns the node with the given ID, or null if it is stopped or unreachable. */
	private @Nullable VoterNode node(PeerId id) {
		if (id.getIdx() == this.peer.getIdx()) {
			return isNodeRunning() ? this : null;
		}
		ServerAddress at = PeerIds.address(id);
		VoterNode other = this.network.reaches(this.address, at) ? this.network.servers.get(at) : null;
		return (other != null && other.peer.getIdx() == id.getIdx() && other.isNodeRunning()) ? other : null;
	}

	private void stepNode() {
		if (!this.leader && !hasLeader()) {
			this.following = null;
			this.status = new Status(false, null, this.status.term());
			Voters voters = this.disk.voters();
			if (voters != null && !this.holdsElections && voters.all().contains(this.peer) && !this.network.mishap(2)) {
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
		return last != null && last.leader && last.running && equals(last.node(this.peer))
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
				if (equals(follower) || !this.network.mishap(5)) {
					if (!equals(follower)) {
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
		if (!voters.isQuorum(matching::contains)) {
			return false;
		}
		if (this.commitIndex < this.disk.log.size()) {
			commit(matching);
		}
		return append(voters, alive, matching);
	}

	private boolean isConfigurationCommitted() {
		return this.disk.log.subList(this.commitIndex, this.disk.log.size())
			.stream()
			.allMatch((entry) -> entry.voters == null);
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
				this.appliedWrite = entry;
			}
			else {
				this.driver.decideSoon();
			}
		}
	}

	/**
	 * Takes the leader's next step once all log entries are committed. Returns whether a
	 * log entry was appended.
	 */
	private boolean append(Voters voters, List<PeerId> alive, List<PeerId> matching) {
		if (!this.status.leading() && this.driver.isBootstrapped()) {
			this.status = new Status(true, this.address, this.disk.term);
			return write();
		}
		if (!voters.previous().isEmpty()) {
			return this.disk.log.add(new Entry(this.disk.term, Voters.of(voters.current())));
		}
		if (!voters.current().contains(this.peer)) {
			// As in JRaft, a leader that was elected during its own removal steps down
			// when the removal is committed.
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

	/** Appends a client's write if this server is the leader. */
	boolean write() {
		if (!this.status.leading()) {
			return false;
		}
		return this.disk.log.add(new Entry(this.disk.term, null));
	}

	private void endChange(@Nullable String failure) {
		Change ended = this.change;
		this.change = null;
		if (ended != null) {
			ended.done.accept(failure);
		}
	}

	void stepDown() {
		this.leader = false;
		this.status = new Status(false, null, this.status.term());
		endChange("the leader has stepped down");
		this.driver.decideSoon();
	}

	@Override
	public void changeVoters(List<PeerId> before, List<PeerId> after, Consumer<@Nullable String> done) {
		if (!this.leader || this.change != null || !Voters.of(before).equals(this.disk.voters())
				|| !isConfigurationCommitted()) {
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
	public void transferLeadership() {
		// The successor does not wait for an election timeout, so it starts its election
		// before this node can.
		for (PeerId id : followers()) {
			VoterNode next = node(id);
			if (this.leader && next != null && !equals(next) && !next.holdsElections
					&& next.disk.term <= this.disk.term) {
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
		return (this.asClient != null) ? this.asClient : this.status;
	}

	@Override
	public Data data() {
		return new Data(this.stored, this.disk.replaced, this.nodeStarted, !this.disk.log.isEmpty());
	}

	@Override
	public Store store() {
		return new Store(this.appliedWrite != null, 0, 0);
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
		return isNodeRunning() ? this.disk.lastLogId() : new LogId();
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
	public int connected() {
		int connected = 0;
		for (ServerAddress other : this.others) {
			connected += this.network.reaches(this.address, other) ? 1 : 0;
		}
		return connected;
	}

	@Override
	public List<String> refusals() {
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
	public void setVoters(List<PeerId> voters) {
		// The model reads the voters from its log instead.
	}

	@Override
	public void tickSoon() {
		// The model already ticks in every turn.
	}

	@Override
	public void checkBackup() {
		throw new UnsupportedOperationException("the model has no backups");
	}

	@Override
	public void ignoreBackup(String reason) {
		throw new UnsupportedOperationException("the model has no backups");
	}

	/** Formats each voter as its name followed by its ID, such as {@code a1 b2}. */
	static String names(List<PeerId> voters) {
		return voters.stream().map((voter) -> voter.getIp() + voter.getIdx()).sorted().collect(Collectors.joining(" "));
	}

	private record Change(List<PeerId> before, List<PeerId> after, Consumer<@Nullable String> done) {
	}

	/**
	 * Simulates a process crash. This class is an Error so that the driver does not catch
	 * it.
	 */
	private static final class Crash extends Error {

		Crash() {
			super(null, null, false, false);
		}

	}

}
