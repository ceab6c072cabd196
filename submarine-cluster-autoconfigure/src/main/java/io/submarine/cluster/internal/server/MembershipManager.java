package io.submarine.cluster.internal.server;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.protocol.Overview;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.raft.Founding;
import io.submarine.cluster.internal.server.raft.Founding.Start;
import io.submarine.cluster.internal.server.raft.Membership;
import io.submarine.cluster.internal.server.raft.Recovery;
import io.submarine.cluster.internal.server.raft.ServerReports;
import io.submarine.cluster.internal.server.raft.Voters;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.storage.KnownData;
import io.submarine.cluster.internal.server.storage.OldDirectory;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import io.submarine.cluster.internal.server.storage.ServerStartException.Problem;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.stats.MembershipView;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows who this server is, and carries out the rules of {@link Founding},
 * {@link Membership} and {@link Recovery}. It asks the other servers for their reports,
 * starts the Raft node, finds out whether this server has a vote, and changes the voters
 * as leader. Decides on the server's background thread.
 * <p>
 * A server that was removed keeps its files and its Raft node, and only refuses calls.
 * Raft is safe with such a node, so a report that is out of date can do no harm.
 */
final class MembershipManager {

	private static final Logger logger = LoggerFactory.getLogger(MembershipManager.class);

	/** Between two rounds while nothing changes. */
	private static final long CALM_NANOS = TimeUnit.MILLISECONDS.toNanos(750);

	/** Between two rounds of a server that waits for a leader or a vote. */
	private static final long WAITING_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

	/** A normal start or change is over by then. */
	private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(5);

	private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

	/** How often a recovery asks for reports, if one of them lacks its log. */
	private static final int RECOVERY_ROUNDS = 5;

	private static final String REPLACED = "the cluster was recovered without the data of this server. To make it a"
			+ " server again, stop it, move its data directory away, and start it";

	private final ServerRuntime server;

	private final List<ServerAddress> listed;

	private final AtomicBoolean deciding = new AtomicBoolean();

	/**
	 * At most once between two ticks, or two servers could ask each other without end.
	 */
	private final Set<ServerAddress> askedBack = ConcurrentHashMap.newKeySet();

	private final long createdNanos = Clock.SYSTEM.nanoTime();

	private final long startedMillis = Clock.SYSTEM.wallMillis();

	/** The end of the log in the data directory that is to be restored; else 0. */
	private final LogId restoredEnd;

	/** Whether this server has no data, and has seen that its cluster has some. */
	private volatile boolean knowsData;

	/** Whether a voter with the same list has asked, whose cluster has data. */
	private volatile boolean askedByVoter;

	private volatile IdentityFile identity;

	private volatile Voters voters;

	private volatile Role role;

	/**
	 * Other servers already ask while {@link #start} runs, but nothing is decided beside
	 * it.
	 */
	private volatile boolean started;

	/** Something has happened since the last decision began. */
	private volatile boolean undecided;

	/** The servers that are asked for reports. */
	private volatile Set<ServerAddress> others = Set.of();

	/**
	 * As leader: the voters after the last completed change. Empty until that is known.
	 */
	private volatile List<PeerId> confirmed = List.of();

	/** As leader: the voters after the change in flight. Empty if there is none. */
	private volatile List<PeerId> proposed = List.of();

	/** As leader: since when it tries a change, and the last failure, for operators. */
	private volatile @Nullable Attempt attempt;

	/** When this server joined, began or ceased to lead, or completed a change. */
	private volatile long changedNanos = this.createdNanos;

	private volatile Overview overview = Overview.getDefaultInstance();

	private long roundNanos = this.createdNanos - CALM_NANOS;

	private boolean leading;

	/** When most voters had answered for the first time; 0 before. */
	private long quorumNanos;

	private boolean mayElectEarly = true;

	private long waitingSinceNanos;

	private boolean warned;

	MembershipManager(ServerRuntime server, ServerSettings settings, IdentityFile identity) {
		this.server = server;
		this.identity = identity;
		// With port 0, the files name the port of the first run.
		this.listed = (settings.self().port() == 0) ? List.of(identity.server())
				: settings.peers().stream().sorted().toList();
		this.voters = Voters.of(identity.voters());
		this.role = identity.isVoter() ? Role.VOTER : Role.JOINING;
		// Both are in the first report: the others decide by it who founds.
		this.knowsData = KnownData.isRemembered(settings.dataDirectory());
		Path old = settings.restoreFrom();
		this.restoredEnd = (old != null && Files.isDirectory(old) && !server.directory.hasData())
				? OldDirectory.end(old, settings.cluster()) : new LogId();
	}

	private boolean hasFreePort() {
		return this.server.settings.self().port() == 0;
	}

	/** Starts the Raft node, unless that depends on what other servers report. */
	void start() {
		this.server.node.setVoters(this.identity.voters());
		connect(List.of());
		boolean alone = this.others.isEmpty();
		Path backup = this.server.settings.restoreFrom();
		this.server.node.holdElections(!alone);
		if (this.server.directory.isReplaced()) {
			becomeClient(REPLACED, null);
		}
		else if (this.server.directory.hasData()) {
			logIgnoredBackup("this server has data");
			// An only voter would lead at once, perhaps beside another cluster.
			if (alone || !this.identity.isOnlyVoter()) {
				this.server.startNode(null);
			}
		}
		else if (alone) {
			if (this.knowsData && backup == null) {
				throw new ServerStartException(Problem.DATA_KNOWN,
						"%s has no data, but this process has seen some at the listed server %s"
							.formatted(this.server.directory.root(), this.server.address),
						null);
			}
			found();
		}
		else if (backup != null && Files.isRegularFile(backup)) {
			// A damaged backup fails the start, and not the founding much later.
			// A missing one must not keep this server from joining the others.
			readBackup();
		}
		this.started = true;
	}

	long dataSet() {
		return this.identity.dataSet();
	}

	/** The data sets that this one replaces, after recoveries. */
	List<Long> replaces() {
		return this.identity.replaces();
	}

	/**
	 * Whether this server is a voter, and the change that made it one is complete. Before
	 * that, the loss of another disk could stop the cluster for good, so this server is
	 * not ready.
	 */
	boolean hasVote() {
		return this.role == Role.VOTER;
	}

	/**
	 * Whether the cluster takes changes. A new one does not before all its servers vote:
	 * the founder alone could lose them with its disk. Called by a leader.
	 */
	boolean isFounded() {
		return readVoters().all().size() > 1 || this.listed.size() == 1 || this.server.replica.state().dataSet() != 0;
	}

	/** As leader: the servers that get the data, and then a vote. */
	List<PeerId> newcomers() {
		return this.proposed.stream().filter((server) -> !this.voters.all().contains(server)).toList();
	}

	/** The other servers that vote, or are about to. */
	List<ServerAddress> otherVoters() {
		// Read in the order in which a new voter passes through them.
		return Stream.of(this.proposed, this.confirmed, this.voters.all())
			.flatMap(List::stream)
			.filter((voter) -> !voter.equals(this.identity.peer()))
			.map(PeerIds::address)
			.distinct()
			.toList();
	}

	/** The part of this server's report that says who it is. */
	ServerReport report() {
		IdentityFile present = this.identity;
		ServerStatus status = this.server.status.now();
		ServerReport.Builder report = ServerReport.newBuilder()
			.setId(present.id())
			.setDataSet(present.dataSet())
			.addAllReplaces(present.replaces())
			// A restored backup is on disk a moment before its data set is known here.
			.setHasData(present.dataSet() != 0 && hasData())
			.setHasVote(hasVote())
			// The state is empty after a restart until a leader is known.
			.setFounded(this.server.replica.state().dataSet() != 0
					|| (this.server.directory.hasData() && present.voters().size() > 1))
			.setKnowsData(this.knowsData || this.askedByVoter)
			.setRestores(this.server.settings.restoreFrom() != null)
			.setRestoreTerm(this.restoredEnd.getTerm())
			.setRestoreIndex(this.restoredEnd.getIndex())
			.setTerm(status.term())
			.setStartedMillis(this.startedMillis)
			.setIndexAtStart(this.server.directory.lastIndex())
			.setDurableIndex(Math.min(this.server.replica.appliedIndex(), this.server.directory.durableIndex()))
			.addAllListed(texts(this.listed))
			.addAllVoters(texts(present.voters()));
		if (this.server.node.isLeader()) {
			report.setLeader(this.server.address.toString()).setOverview(this.overview);
			// Before that, the term and the voters may be those of an earlier time as
			// leader.
			if (status.leading()) {
				report.addAllConfirmedVoters(texts(this.confirmed));
			}
		}
		else if (status.leader() != null) {
			report.setLeader(status.leader().toString());
		}
		else {
			LogId last = this.server.node.lastLogId();
			report.setLastLogTerm(last.getTerm()).setLastLogIndex(last.getIndex());
		}
		return report.build();
	}

	private static List<String> texts(List<?> servers) {
		return servers.stream().map(Object::toString).toList();
	}

	private static List<PeerId> peers(List<String> texts) {
		return texts.stream().map(PeerId::parsePeer).toList();
	}

	/** The index is not known while JRaft has locked its node. */
	private boolean hasData() {
		return this.server.directory.hasData() || this.server.node.lastIndex() > 0
				|| (this.server.node.isStarted() && !this.identity.voters().isEmpty());
	}

	/** The servers as the leader sees them, or else as this server does. */
	MembershipView view() {
		if (this.others.isEmpty()) {
			return new MembershipView(
					List.of(new MembershipView.Server(this.server.address, this.identity.id(), true, true, 0L)), null);
		}
		ServerAddress leader = this.server.status.leader();
		Overview ofLeader = (leader != null && hasVote()) ? this.server.reports.overviewOf(leader) : null;
		return Overviews.toView((ofLeader != null) ? ofLeader : this.overview);
	}

	/**
	 * Checks whether this server may continue the cluster alone. Waits for new reports.
	 * @return why not; none if it may
	 */
	@Nullable String recoveryRefusal(Collection<ServerAddress> lost) {
		if (this.server.directory.isReplaced()) {
			return REPLACED;
		}
		String diskProblem = this.server.reports.disk().problem();
		if (diskProblem != null) {
			return "a recovery needs disk space for a copy of the data: " + diskProblem;
		}
		Map<ServerAddress, ServerReport> reports = awaitNewReports();
		for (int round = 1; round < RECOVERY_ROUNDS
				&& reports.values().stream().anyMatch(Recovery::lacksLog); round++) {
			LockSupport.parkNanos(POLL_NANOS);
			reports = awaitNewReports();
		}
		return Recovery.refusal(own(reports), rules(readVoters(), reports), reports.values(), lost);
	}

	private Map<ServerAddress, ServerReport> awaitNewReports() {
		long begin = Clock.SYSTEM.nanoTime();
		ask(this.others);
		while (!isAnswered(this.others, begin)) {
			LockSupport.parkNanos(POLL_NANOS);
		}
		return this.server.reports.since(this.createdNanos);
	}

	/**
	 * Whether each server has answered since a moment, is down, or has had enough time.
	 */
	private boolean isAnswered(Collection<ServerAddress> servers, long sinceNanos) {
		if (Clock.SYSTEM.nanoTime() - sinceNanos > ServerReports.VALID_NANOS) {
			return true;
		}
		return servers.stream()
			.allMatch((other) -> this.server.reports.hasAnswered(other, sinceNanos) || this.server.raft.isDown(other));
	}

	/**
	 * Called periodically. A voter asks nobody while it knows a leader, which decides.
	 * @return the nanoseconds until the next call is needed
	 */
	long tick() {
		if (hasFreePort() || (this.others.isEmpty() && this.confirmed.size() == 1)) {
			return Long.MAX_VALUE;
		}
		ServerStatus status = this.server.status.now();
		boolean calm = isCalm(status);
		long now = Clock.SYSTEM.nanoTime();
		this.askedBack.clear();
		if (now - this.roundNanos >= (calm ? CALM_NANOS : WAITING_NANOS)) {
			this.roundNanos = now;
			if (!calm || status.leading() || !hasVote() || !this.listed.contains(this.identity.server())) {
				ask(this.others);
			}
			decideSoon();
		}
		else if (needsDecision()) {
			decideSoon();
		}
		return calm ? this.roundNanos + CALM_NANOS - now : 0;
	}

	/**
	 * The log tells a server that its vote comes or goes before the leader confirms it.
	 */
	private boolean isCalm(ServerStatus status) {
		return status.leader() != null && this.role == (this.identity.isVoter() ? Role.VOTER : Role.CLIENT);
	}

	private boolean needsDecision() {
		return this.undecided || Clock.SYSTEM.nanoTime() - this.changedNanos < WAITING_NANOS;
	}

	private void ask(Collection<ServerAddress> servers) {
		this.server.reports.ask(servers, this::decideSoon);
	}

	/**
	 * Tells the others at once: a start or a change has many steps, which must not each
	 * wait for a round.
	 */
	private void changed() {
		this.changedNanos = Clock.SYSTEM.nanoTime();
		ask(this.others);
	}

	/**
	 * Answers another server. What a caller says does not count, so one with news is
	 * asked in turn.
	 */
	ServerReport answer(ServerReport caller) {
		if (dataSet() == 0 && caller.getFounded() && caller.getHasVote()
				&& caller.getListedList().equals(texts(this.listed))) {
			// All listed names may lead to empty servers by now, while the old ones run.
			this.askedByVoter = true;
		}
		for (ServerAddress other : this.others) {
			if (other.toString().equals(caller.getAddress()) && this.server.reports.isNews(other, caller)
					&& this.askedBack.add(other)) {
				ask(List.of(other));
				this.server.ticker.tickSoon();
			}
		}
		return this.server.reports.answer(caller);
	}

	/** The voters or the leader may have changed. */
	void decideSoon() {
		this.undecided = true;
		if (!this.started || hasFreePort() || !this.deciding.compareAndSet(false, true)) {
			return;
		}
		this.server.threads.background.execute(() -> {
			try {
				this.undecided = false;
				decide();
			}
			catch (ServerStartException ex) {
				// The node cannot start any more, so nothing is left to decide.
				this.server.fail("it could not start: %s. %s".formatted(ex.getMessage(), ex.action()));
				return;
			}
			catch (RuntimeException ex) {
				logger.debug("The membership could not be decided", ex);
				String reason = "it tries again after a failure: " + ((ex.getCause() != null) ? ex.getCause() : ex);
				show(this.overview.toBuilder().setWaitingFor(reason).build());
			}
			this.deciding.set(false);
			if (needsDecision() || !isCalm(this.server.status.now())) {
				this.server.ticker.tickSoon();
			}
		});
	}

	private void decide() {
		if (this.leading != this.server.node.isLeader()) {
			this.leading = !this.leading;
			this.confirmed = List.of();
			this.attempt = null;
			changed();
		}
		readVoters();
		// Asked before the reports are read, which then contain all answers that count.
		boolean informed = this.leading ? isAnswered(otherVoters(), this.changedNanos)
				: isAnswered(this.others, this.createdNanos);
		Map<ServerAddress, ServerReport> reports = this.server.reports.since(this.createdNanos);
		connect(reports.values());
		ServerReport leader = leader(reports.values());
		Voters known = (leader != null && !this.leading) ? Voters.of(peers(leader.getConfirmedVotersList()))
				: this.voters;
		Membership rules = rules(known, reports);
		rememberData(reports.values());
		String waitingFor;
		if (this.server.directory.isReplaced()
				|| (hasData() && Recovery.replacing(dataSet(), reports.values()) != null)) {
			waitingFor = retire();
		}
		else if (this.leading) {
			lead(informed);
			waitingFor = rules.waitingFor();
			Attempt tried = this.attempt;
			if (waitingFor != null && tried != null) {
				waitingFor += " (since %s%s)".formatted(tried.since(), tried.failure());
			}
		}
		else {
			waitingFor = hasData() ? resume(rules, informed) : begin(Founding.start(own(reports), reports));
			if (waitingFor == null) {
				waitingFor = follow(leader, rules);
			}
			this.server.node.holdElections(
					(!informed && expectsAnswers(rules, reports)) || (leader != null && this.role == Role.CLIENT));
			electAfterRestart(reports);
		}
		show(Overviews.of(known.all(), this.leading ? rules.listed() : this.listed, reports,
				StatsCollector.replicationLag(this.server, this.proposed), waitingFor));
		this.server.directory.change(this.identity);
	}

	/**
	 * Keeps the knowledge of the cluster's data on disk until this server has the data.
	 */
	private void rememberData(Collection<ServerReport> reports) {
		boolean knows = !hasData() && (this.knowsData || this.askedByVoter
				|| reports.stream().anyMatch((report) -> report.getFounded() && report.getDataSet() == dataSet()));
		if (knows && !this.knowsData) {
			KnownData.remember(this.server.directory.root());
		}
		else if (!knows && this.knowsData) {
			KnownData.forget(this.server.directory.root());
		}
		this.knowsData = knows;
	}

	/**
	 * A server that has not answered yet may have recovered the cluster. But one that is
	 * not even connected a while after the majority is switched off, and must not delay
	 * the election.
	 */
	private boolean expectsAnswers(Membership rules, Map<ServerAddress, ServerReport> reports) {
		long now = Clock.SYSTEM.nanoTime();
		if (this.quorumNanos == 0 && rules.hasQuorum()) {
			this.quorumNanos = now;
		}
		int answered = reports.size() - 1;
		return this.quorumNanos == 0 || this.server.raft.connected() > answered
				|| now - this.quorumNanos < this.server.settings.electionTimeout().toNanos() / 2;
	}

	/**
	 * If all servers have been restarted, no leader's silence has to be awaited. Only the
	 * one with most of the log makes use of that, so that the vote does not split.
	 */
	private void electAfterRestart(Map<ServerAddress, ServerReport> reports) {
		this.mayElectEarly &= this.server.status.leader() == null;
		// Only a running node without a leader reports its log.
		if (this.mayElectEarly && hasVote() && reports.keySet().containsAll(this.others)
				&& reports.values().stream().allMatch((report) -> report.getLastLogIndex() > 0)
				&& Recovery.withMostOfTheLog(reports.values()).equals(own(reports))) {
			this.mayElectEarly = false;
			this.server.node.electAfterRestart();
		}
	}

	private Membership rules(Voters known, Map<ServerAddress, ServerReport> reports) {
		ClusterState state = this.server.replica.state();
		// A configured limit does not depend on heaps. With its reserve, the store may
		// exceed the limit: a heap that is as large as the others is always enough.
		Limits configured = this.server.settings.limits();
		long storeBytes = (configured != null && configured.getMaxStoreBytes() == 0)
				? Math.min(state.storeBytes(), state.limits().getMaxStoreBytes()) : 0;
		return new Membership(known, dataSet(), state.formatLevel(), storeBytes, reports);
	}

	private ServerReport own(Map<ServerAddress, ServerReport> reports) {
		return Objects.requireNonNull(reports.get(this.server.address));
	}

	/** The newest leader of this data set that knows its voters. */
	private @Nullable ServerReport leader(Collection<ServerReport> reports) {
		return reports.stream()
			.filter((report) -> report.getDataSet() == dataSet() && report.getConfirmedVotersCount() > 0)
			.max(Comparator.comparingLong(ServerReport::getTerm))
			.orElse(null);
	}

	private synchronized Voters readVoters() {
		Voters logged = this.server.node.loggedVoters();
		if (logged != null && !logged.equals(this.voters)) {
			this.voters = logged;
			this.identity = this.identity.withVoters(logged.all());
			this.server.node.setVoters(this.identity.voters());
			if (this.identity.isVoter() && !hasFreePort()) {
				this.server.status.votesWith(PeerIds.addresses(logged.all()));
			}
		}
		return this.voters;
	}

	/**
	 * Connects to the listed servers and the voters, and to those that they name: the
	 * leader may be the last to get a new list, and a new server may not list the leader.
	 */
	private void connect(Collection<ServerReport> reports) {
		Set<ServerAddress> near = new TreeSet<>(this.listed);
		near.addAll(otherVoters());
		Set<ServerAddress> all = new TreeSet<>(near);
		for (ServerReport report : reports) {
			if (report.getHasVote() && report.getDataSet() == dataSet()
					&& near.contains(ServerAddress.parse(report.getAddress()))) {
				report.getListedList().forEach((other) -> all.add(ServerAddress.parse(other)));
				all.addAll(PeerIds.addresses(peers(report.getVotersList())));
			}
		}
		all.remove(this.identity.server());
		if (!all.equals(this.others)) {
			this.others = all;
			this.server.raft.keepConnected(all);
		}
	}

	/** Starts the node of a server without data, or returns what it waits for. */
	private @Nullable String begin(Start start) {
		if (start instanceof Start.Wait wait) {
			return wait.reason();
		}
		if (start instanceof Start.Join join && (dataSet() == 0 || dataSet() == join.dataSet())) {
			if (!this.server.node.isStarted()) {
				logIgnoredBackup("it gets the data of other listed servers");
				IdentityFile joining = this.identity.joining(join.dataSet(), join.replaces());
				this.server.directory.change(joining);
				this.server.startNode(null);
				// The leader sends entries as soon as this is reported.
				this.identity = joining;
				changed();
			}
			return null;
		}
		if (dataSet() != 0) {
			// Servers of the other cluster may know the id.
			logger.info("The cluster that this server was about to join does not exist any more: it looks for another");
			this.server.restartAsNew();
			return "this server starts again";
		}
		String caller = this.server.reports.unlistedCaller();
		if (caller != null) {
			return "%s has data and counts this server among its own, but is not in the list of this server: correct the lists"
				.formatted(caller);
		}
		if (Clock.SYSTEM.nanoTime() - this.createdNanos > ServerReports.CALL_NANOS) {
			found();
		}
		return "this server is founding the cluster";
	}

	private void found() {
		IdentityFile founder = this.identity.founding();
		ClusterState backup = readBackup();
		if (backup != null) {
			// Without a data set in its state, the cluster waits for all of its servers.
			this.server.directory.replace(founder, backup.restored(0, Clock.SYSTEM.wallMillis()));
			logger.info("{} is restored from {}, with the data of {} at revision {}", founder.cluster(),
					this.server.settings.restoreFrom(), Instant.ofEpochMilli(backup.timeMillis()), backup.revision());
		}
		this.server.directory.change(founder);
		this.identity = founder;
		this.voters = Voters.of(founder.voters());
		this.server.node.setVoters(founder.voters());
		this.role = Role.VOTER;
		this.server.startNode((backup != null) ? null : founder.peer());
	}

	private @Nullable ClusterState readBackup() {
		Path file = this.server.settings.restoreFrom();
		if (file == null) {
			return null;
		}
		return Files.isDirectory(file) ? OldDirectory.state(file, this.identity.cluster())
				: this.server.snapshotFiles.readBackup(file);
	}

	private void logIgnoredBackup(String reason) {
		if (this.server.settings.restoreFrom() != null) {
			logger.info(
					"{} at {} does not restore {}: {}. Only the founder restores, if all listed servers begin without data",
					this.identity.cluster(), this.server.address, this.server.settings.restoreFrom(), reason);
		}
	}

	/** Starts the node of an only voter, or returns what it waits for. */
	private @Nullable String resume(Membership rules, boolean informed) {
		if (this.server.node.isStarted()) {
			return null;
		}
		String reason = informed ? rules.strangers() : "this server asks the other listed servers for their data";
		if (reason == null) {
			this.server.startNode(null);
		}
		return reason;
	}

	/** Takes the role that the leader reports, and returns what this server waits for. */
	private @Nullable String follow(@Nullable ServerReport leader, Membership rules) {
		ServerAddress self = this.identity.server();
		if (leader != null && leader.getConfirmedVotersList().contains(this.identity.peer().toString())) {
			this.role = Role.VOTER;
			setRemoved(false);
			this.server.status.votesWith(PeerIds
				.addresses(this.identity.isVoter() ? this.identity.voters() : peers(leader.getConfirmedVotersList())));
			return null;
		}
		if (leader == null && hasVote()) {
			return (this.server.status.leader() == null) ? rules.withoutLeader() : null;
		}
		boolean unwanted = leader != null && !(this.listed.contains(self) && rules.mayList(self));
		if (unwanted && this.identity.isVoter()) {
			setRemoved(true);
		}
		if (!this.listed.contains(self)) {
			becomeClient("this server was removed from the cluster. Its process is a client now, and may be stopped",
					leader);
			return null;
		}
		String ofLeader = (leader != null) ? leader.getOverview().getWaitingFor() : "";
		String reason = Objects.requireNonNullElse((leader != null) ? rules.obstacle(self) : rules.withoutLeader(),
				"this server has no vote, and waits until the leader of the other servers adds it"
						+ (ofLeader.isEmpty() ? "" : ": " + ofLeader));
		// A client stays one until it serves, so that its process is ready all the time.
		if (this.role == Role.CLIENT || unwanted) {
			becomeClient(reason, leader);
		}
		else {
			this.role = Role.JOINING;
		}
		return reason;
	}

	private synchronized void setRemoved(boolean removed) {
		this.identity = this.identity.withRemoved(removed);
	}

	private void becomeClient(String reason, @Nullable ServerReport leader) {
		this.role = Role.CLIENT;
		if (leader != null) {
			this.server.status.client(reason, ServerAddress.parse(leader.getAddress()), leader.getTerm(),
					PeerIds.addresses(peers(leader.getConfirmedVotersList())));
		}
		else {
			this.server.status.client(reason, null, 0, this.listed);
		}
	}

	/** Ends the part of this server in a data set that a recovery has replaced. */
	private String retire() {
		becomeClient(REPLACED, null);
		// The node waits for a snapshot in flight, which this thread has to write.
		if (!this.server.directory.isReplaced()) {
			this.server.threads.raft.execute(this.server.node::stop);
		}
		this.server.directory.markReplaced();
		return REPLACED;
	}

	private void lead(boolean informed) {
		this.role = Role.VOTER;
		setRemoved(false);
		this.server.node.holdElections(false);
		this.server.status.votesWith(PeerIds.addresses(this.voters.all()));
		List<PeerId> present = this.voters.current();
		if (!this.proposed.isEmpty() || !this.voters.previous().isEmpty()) {
			return;
		}
		if (!Set.copyOf(this.confirmed).equals(Set.copyOf(present))) {
			// JRaft confirms the present voters only if no change is in flight.
			change(present, present);
			return;
		}
		// An older report may name a disk that has been replaced since.
		Membership rules = rules(this.voters, this.server.reports.since(this.changedNanos));
		List<PeerId> next = informed ? rules.next(this.identity.peer()) : null;
		if (next == null) {
			this.attempt = null;
		}
		else if (next.contains(this.identity.peer())) {
			change(present, next);
		}
		else {
			// If this fails, the next round tries again.
			var unused = this.server.transfer.begin(null, this.server.settings.electionTimeout());
		}
	}

	private void change(List<PeerId> before, List<PeerId> after) {
		Attempt tried = Objects.requireNonNullElse(this.attempt,
				new Attempt(Clock.SYSTEM.instant().truncatedTo(ChronoUnit.SECONDS), ""));
		this.attempt = tried;
		this.proposed = after;
		this.server.node.changeVoters(before, after, (status) -> {
			if (!status.isOk()) {
				this.attempt = new Attempt(tried.since(), "; the last attempt failed: " + status.getErrorMsg());
			}
			else {
				this.attempt = null;
				this.confirmed = after;
				if (!before.equals(after)) {
					this.changedNanos = Clock.SYSTEM.nanoTime();
					// JRaft may have locked its node.
					this.server.threads.raft.execute(() -> ask(this.others));
					logger.info("The voters of {} are now {}", this.identity.cluster(), PeerIds.addresses(after));
				}
			}
			this.proposed = List.of();
			if (status.isOk()) {
				decideSoon();
			}
		});
	}

	/** Publishes what this server waits for, and logs it once if it lasts. */
	private void show(Overview next) {
		String reason = next.getWaitingFor().isEmpty() ? "" : next.getWaitingFor() + this.server.reports.wrongNames();
		List<String> refusals = this.server.raft.refusals();
		// A follower shows the reasons of its leader.
		if (!refusals.isEmpty() && (this.leading || !hasVote() || this.server.status.leader() == null)) {
			reason += "%sConnections are rejected (%s): compare the list, submarine.cluster.security.* and submarine.cluster.environment"
				.formatted(reason.isEmpty() ? "" : ". ", String.join("; ", refusals));
		}
		if (!reason.equals(this.overview.getWaitingFor())) {
			this.waitingSinceNanos = Clock.SYSTEM.nanoTime();
			this.warned = false;
			this.server.status.waiting(reason.isEmpty() ? null : reason);
		}
		else if (!reason.isEmpty() && !this.warned && Clock.SYSTEM.nanoTime() - this.waitingSinceNanos > QUIET_NANOS) {
			this.warned = true;
			logger.warn("{} at {} is waiting: {}", this.identity.cluster(), this.server.address, reason);
		}
		this.overview = next.toBuilder().setWaitingFor(reason).build();
	}

	private record Attempt(Instant since, String failure) {
	}

	private enum Role {

		/** Has a vote. */
		VOTER,

		/** Expects a vote. Its process is not ready before it has one. */
		JOINING,

		/** Expects no vote now. Its process uses the other servers. */
		CLIENT

	}

}
