package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.database.ClusterRow;
import io.submarine.cluster.internal.database.DatabaseStatus;
import io.submarine.cluster.internal.database.InstanceRow;
import io.submarine.cluster.internal.database.LocalLog;
import io.submarine.cluster.internal.database.LogPosition;
import io.submarine.cluster.internal.database.Tables;
import io.submarine.cluster.internal.database.TakeoverRules;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.voters.Action.Plain;
import io.submarine.cluster.internal.server.voters.DatabaseState.Application;
import io.submarine.cluster.internal.server.voters.Decision.Wait;
import io.submarine.cluster.internal.server.voters.Observation.Survey;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;

/**
 * Decides which data set an instance runs with in database mode, and when it requests a
 * takeover. The cluster row names the only data set that may serve. The row may have
 * changed since it was read, so safety does not depend on these decisions alone. A voter
 * also needs a lease, and a takeover checks its conditions again.
 *
 * @param step the step whose state these rules change and to which they add actions
 */
record DataSetRules(DatabaseStep step) {

	/**
	 * How long another voter must renew its lease while the leader cannot, before
	 * leadership is transferred. The voters notice the start and the end of a general
	 * outage at slightly different times, and a transfer would not help in that case.
	 */
	private static final long TRANSFER_NANOS = TimeUnit.SECONDS.toNanos(5);

	/**
	 * The number of election timeouts without a leader after which one of two voters
	 * continues alone. Holders must be able to renew their locks afterward, for which
	 * they have about 4.5 seconds by default.
	 */
	private static final int SURVIVOR_TIMEOUTS = 3;

	/**
	 * The lower limit for that time, because a takeover costs more than an election.
	 */
	private static final Duration MIN_SURVIVOR_WAIT = Duration.ofSeconds(2);

	private static DatabaseStatus status(Round round) {
		return Objects.requireNonNull(round.survey().database());
	}

	/**
	 * Requests a restart into the data set that has replaced the local one, if any, and
	 * returns whether it did. The local data is discarded only after the new data set has
	 * a reachable leader and a backup. Until then, the local log is needed if the winner
	 * of the takeover crashes.
	 */
	boolean switchesDataSet(Round round) {
		Tables tables = status(round).tables();
		ServerReport serving = servingLeader(round);
		if (tables == null || serving == null || this.step.dataSet() == 0) {
			return false;
		}
		boolean isOldCopy = !round.survey().data().nodeStarted() && this.step.identity().isOnlyVoter()
				&& serving.getId() != this.step.identity().id();
		boolean hasData = round.own().getHasData();
		LogPosition backup = tables.backup();
		if ((serving.getDataSet() == this.step.dataSet() && !isOldCopy)
				|| (hasData && (backup == null || backup.dataSet() != serving.getDataSet()))) {
			return false;
		}
		this.step.actions.add(new Action.SwitchDataSet(serving.getDataSet(),
				hasData ? serving.getAddress() + " has taken over the cluster" : null));
		return true;
	}

	/**
	 * Returns the report of a leader that holds a lease for the row's data set, if any.
	 */
	private static @Nullable ServerReport servingLeader(Round round) {
		Tables tables = status(round).tables();
		return round.all()
			.stream()
			.filter((report) -> tables != null && report.getDataSet() == tables.row().dataSet()
					&& report.getConfirmedVotersCount() > 0 && report.getRenewsLease())
			.findFirst()
			.orElse(null);
	}

	private boolean isCurrent(Round round) {
		Tables tables = status(round).tables();
		return tables != null && this.step.dataSet() != 0 && tables.row().dataSet() == this.step.dataSet();
	}

	/**
	 * Starts the Raft node if that is safe, after joining a data set if necessary.
	 * Proceeds if the node is being started with the existing data set.
	 */
	Decision startNode(Round round) {
		ServerReport serving = servingLeader(round);
		if (this.step.dataSet() == 0 && this.step.lifecycle.application().isLeaving()) {
			return Reason.SHUTTING_DOWN.with();
		}
		if (this.step.dataSet() == 0 && serving != null) {
			this.step.ignoreBackup("this instance receives its data from the other instances");
			this.step.actions.add(new Action.Join(this.step.identity().joining(serving.getDataSet(), List.of())));
			return Reason.JOINING_CLUSTER.with();
		}
		if (!isCurrent(round)) {
			return withoutLeader(round);
		}
		if (this.step.checkServerId(round.all()) instanceof Wait shared) {
			return shared;
		}
		// A process that holds the lease has just taken over or has restarted its server.
		if (round.own().getHasData() && !round.own().getRenewsLease()) {
			if (!hasMetAll(round)) {
				return Reason.CHECKING_OTHER_INSTANCES.with();
			}
			if (this.step.identity().isOnlyVoter() && mayBeOldCopy(round)) {
				return withoutLeader(round);
			}
		}
		this.step.actions.add(new Action.StartNode(null));
		this.step.actions.add(Plain.DECIDE_AGAIN);
		return Decision.proceed();
	}

	/**
	 * Returns whether all running instances have been admitted and have had time to
	 * respond. A row with this instance's address is left over from before its restart.
	 */
	private boolean hasMetAll(Round round) {
		return this.step.hasAskedAll(round.survey()) && Objects.requireNonNull(status(round).tables())
			.running()
			.stream()
			.map(InstanceRow::address)
			.allMatch((address) -> round.reports().containsKey(address)
					|| this.step.known
						.silent(round.reports().keySet(), ServerReports.VALID_NANOS, this.step.now.nanos())
						.contains(address)
					|| this.step.now.nanos() - this.step.run.createdNanos() > 3 * ServerReports.VALID_NANOS);
	}

	/**
	 * Returns whether the data set has continued without this server, although its files
	 * describe it as the only voter. It would elect itself and obtain a lease.
	 */
	private boolean mayBeOldCopy(Round round) {
		DatabaseStatus status = status(round);
		LogPosition backup = Objects.requireNonNull(status.tables()).backup();
		return status.renewed() || backup == null || backup.isAfter(status.log().position().next());
	}

	/**
	 * Returns whether this server is one of two voters, and should stop waiting for the
	 * other one. Both voters can reach this conclusion at the same time, because the
	 * database lets only one of them continue. A server that has not caught up may have
	 * an old copy of the log, and must still follow a leader that has removed it.
	 */
	boolean hasLostOtherVoter(Survey survey) {
		LocalLog log = Objects.requireNonNull(survey.database()).log();
		if (!log.isOneOfTwo() || !log.caughtUp() || !survey.data().nodeStarted() || this.step.leading()
				|| survey.status().leader() != null) {
			return false;
		}
		long waitNanos = Math.max(MIN_SURVIVOR_WAIT.toNanos(),
				SURVIVOR_TIMEOUTS * this.step.run.electionTimeout().toNanos());
		if (this.step.lifecycle.application().isLeaving()) {
			// If the other voter is running, it should be the one that continues.
			waitNanos *= 2;
		}
		return survey.leaderless().minus(survey.timeoutExtension()).toNanos() >= waitNanos
				|| this.step.voters().all().stream().anyMatch((voter) -> this.step.isPortClosed(survey, voter));
	}

	/**
	 * Requests a takeover if one is allowed, and returns what this instance is waiting
	 * for.
	 */
	Decision withoutLeader(Round round) {
		return Decision.all(List.of(checkAddress(round), checkDatabase(round).then(() -> awaitTakeover(round))));
	}

	private static Decision checkDatabase(Round round) {
		String problem = status(round).problem();
		return (problem != null) ? Reason.DATABASE_UNAVAILABLE.with(problem) : Decision.proceed();
	}

	private Decision checkAddress(Round round) {
		List<String> hosts = status(round).admitted()
			.stream()
			.filter((other) -> other.address().equals(this.step.run.address()))
			.map(InstanceRow::hostName)
			.toList();
		return hosts.isEmpty() ? Decision.proceed()
				: Reason.ADDRESS_REGISTERED_TWICE.with(hosts, this.step.run.address());
	}

	private Decision awaitTakeover(Round round) {
		DatabaseStatus status = status(round);
		Tables tables = status.tables();
		if (tables == null || tables.backup() == null) {
			return Reason.READING_DATABASE.with();
		}
		TakeoverRules.Verdict verdict = TakeoverRules.judge(tables, status.log(),
				this.step.lifecycle.application().isLeaving());
		if (verdict == TakeoverRules.Verdict.CONTINUE && !hasLostOtherVoter(round.survey())) {
			return Reason.AWAITING_ELECTION.with();
		}
		if (verdict.allowsTakeover()) {
			this.step.actions.add(Plain.TAKE_OVER);
			String problem = round.own().getDiskProblem().isEmpty() ? status.takeoverProblem()
					: round.own().getDiskProblem();
			return (problem != null) ? Reason.TAKEOVER_FAILED.with(problem) : Reason.CREATING_DATA_SET.with();
		}
		if (verdict == TakeoverRules.Verdict.DEFER) {
			return Reason.OTHER_INSTANCE_SELECTED.with(TakeoverRules.ahead(tables, status.log()).get(0));
		}
		ServerReport serving = servingLeader(round);
		if (serving != null) {
			return Reason.AWAITING_FIRST_BACKUP.with(serving.getAddress());
		}
		ClusterRow row = tables.row();
		if (row.dataSet() == 0) {
			return Reason.CHECKING_OTHER_INSTANCES.with();
		}
		if (row.releasedAt().exists() && row.idleMillis() < row.lockMillis()) {
			return Reason.AWAITING_LOCKS.with(TimeUnit.MILLISECONDS.toSeconds(row.lockMillis()));
		}
		if (status.renewed()) {
			boolean joined = isCurrent(round) && this.step.role() != VoterState.Role.JOINING;
			return checkReachable(round).then((joined ? Reason.AWAITING_ELECTION : Reason.JOINING_CLUSTER)::with);
		}
		return Reason.AWAITING_LEASE.with(TimeUnit.MILLISECONDS.toSeconds(row.expiryMillis()));
	}

	/**
	 * Reports an instance only after the heartbeat timeout, because a healthy instance
	 * does not respond until it has admitted this instance. The timeout starts when this
	 * instance begins to poll all instances. A follower otherwise hears only from the
	 * leader, and would blame the network for an instance that has just crashed.
	 */
	private Decision checkReachable(Round round) {
		long nanos = this.step.settings.heartbeatTimeout().toNanos();
		if (!this.step.hasAskedAllFor(nanos)) {
			return Decision.proceed();
		}
		List<ServerAddress> silent = this.step.known.silent(round.reports().keySet(), nanos, this.step.now.nanos());
		List<InstanceRow> unreachable = status(round).admitted()
			.stream()
			.filter((other) -> silent.contains(other.address()))
			.toList();
		return unreachable.isEmpty() ? Decision.proceed() : Reason.INSTANCES_UNREACHABLE.with(unreachable);
	}

	/**
	 * Checks an instance whose data set has a leader, which may be this instance.
	 */
	Decision withLeader(Round round) {
		if (!isCurrent(round) || leadsOldCopy(round)) {
			return withoutLeader(round);
		}
		transferWithoutLease(round);
		String backupProblem = status(round).backupProblem();
		return checkDatabase(round).then(() -> Decision
			.all(List.of(checkAddress(round), this.step.leading() ? checkReachable(round) : Decision.proceed(),
					(backupProblem != null) ? Reason.BACKUP_FAILED.with(backupProblem) : Decision.proceed())));
	}

	/**
	 * Returns whether this leader lacks changes that a voter has reported to the
	 * database. It gets no lease in that case, so the cluster needs a takeover.
	 */
	private static boolean leadsOldCopy(Round round) {
		return round.survey().status().leading()
				&& round.own().getRevision() < Objects.requireNonNull(status(round).tables()).row().revision();
	}

	/**
	 * Transfers leadership if this leader cannot renew its lease but another voter can.
	 */
	private void transferWithoutLease(Round round) {
		ServerReport renewing = round.all()
			.stream()
			.filter((report) -> report.getRenewsLease() && this.step.voters().current().contains(PeerIds.of(report)))
			.findFirst()
			.orElse(null);
		if (!this.step.leading() || renewing == null || round.own().getRenewsLease()) {
			this.step.transferWantedNanos = null;
		}
		else if (this.step.transferWantedNanos == null) {
			this.step.transferWantedNanos = this.step.now.nanos();
		}
		else if (this.step.now.nanos() - this.step.transferWantedNanos >= TRANSFER_NANOS) {
			this.step.transferWantedNanos = null;
			this.step.actions.add(new Action.TransferLeadership(ServerAddress.parse(renewing.getAddress())));
		}
	}

	/**
	 * Returns whether the Raft node must not become a candidate because its data set has
	 * been replaced.
	 */
	boolean holdsElections(Round round) {
		return !isCurrent(round);
	}

	/**
	 * Returns whether this instance should exit although no leader has released it. That
	 * is decided only after the application has stopped, because a standby may become
	 * ready until then. The last voter waits only for a standby that is being promoted
	 * and for instances that are finishing their work, since the final backup preserves
	 * the data. A voter without a leader waits for an election.
	 */
	boolean mayStopWithoutHandover(Round round) {
		if (this.step.lifecycle.application() != Application.STOPPED) {
			return false;
		}
		if (!isCurrent(round)) {
			return true;
		}
		if (this.step.leading()) {
			boolean promotes = !this.step.before.newcomers().isEmpty()
					|| this.step.actions.stream().anyMatch(Action.ChangeVoters.class::isInstance);
			// A promotion needs a report from after the last membership change, so an
			// older report does not show that no standby can be promoted.
			boolean informed = this.step.leadership.proposed().isEmpty() && round.survey()
				.answers()
				.areComplete(
						Objects.requireNonNullElse(this.step.known.admitted(), List.<ServerAddress>of())
							.stream()
							.filter((other) -> !other.equals(this.step.run.address()))
							.toList(),
						round.survey().down(), this.step.lastChangeOrStopNanos(round.survey()), this.step.now.nanos());
			return this.step.voters().all().size() == 1
					&& (round.own().getRenewsLease() || status(round).problem() != null) && !promotes && informed
					&& !new LastVoterRules(this.step, round).awaitsWork();
		}
		return !round.led() && (!this.step.identity().isVoter()
				|| Objects.requireNonNull(status(round).tables()).row().releasedAt().exists());
	}

	/**
	 * Returns the addresses of the admitted instances that are not responding.
	 */
	List<ServerAddress> unresponsive(Round round) {
		return status(round).admitted()
			.stream()
			.map(InstanceRow::address)
			.filter((address) -> !round.reports().containsKey(address))
			.distinct()
			.toList();
	}

	/**
	 * Returns whether the reports are enough to decide on a higher format level. The
	 * leader waits until all instances are ready, so that a release that fails to start
	 * leaves a backup that the previous release can read.
	 */
	boolean mayRaiseFormatLevel(Map<ServerAddress, ServerReport> reports) {
		List<ServerAddress> admitted = this.step.known.admitted();
		return admitted != null && reports.keySet().containsAll(admitted)
				&& reports.values().stream().allMatch(ServerReport::getReady);
	}

	/**
	 * The input of one decision.
	 *
	 * @param reports the recent reports of all instances, including this instance
	 * @param led whether this instance is the leader of its data set or knows that leader
	 */
	record Round(Survey survey, Map<ServerAddress, ServerReport> reports, boolean led) {

		Collection<ServerReport> all() {
			return this.reports.values();
		}

		ServerReport own() {
			return this.survey.answers().own();
		}

	}

}
