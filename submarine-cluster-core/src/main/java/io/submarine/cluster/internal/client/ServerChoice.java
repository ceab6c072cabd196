package io.submarine.cluster.internal.client;

import org.jspecify.annotations.Nullable;

/**
 * Chooses the server for reads and streams. The server in this process is used whenever
 * it serves. A server that starts or stops is used only until another one answers. One
 * that is degraded or cut off is left for the leader. Servers with other data than that
 * of the {@link DataSetChoice} are not used at all. Confined to the client's thread, but
 * for the methods that only read.
 */
final class ServerChoice {

	/** After so many answers without a leader, while there is one, a server is left. */
	private static final int MAX_ANSWERS_WITHOUT_LEADER = 2;

	private final ServerRoutes routes;

	private final DataSetChoice dataSets;

	private final StatusQuestions questions;

	private final Runnable onFound;

	private volatile @Nullable ServerRoute used;

	private volatile @Nullable ReportedStatus lastStatus;

	private volatile @Nullable String passedOver;

	/** Whether all servers were asked for the first choice of a data set. */
	private boolean surveyed;

	/**
	 * The data set that the server in this process has or joins, unless it is a client.
	 * No other is used: a listed server may belong to another cluster.
	 */
	private @Nullable Long localDataSet;

	ServerChoice(ServerRoutes routes, DataSetChoice dataSets, StatusQuestions questions, Runnable onFound) {
		this.routes = routes;
		this.dataSets = dataSets;
		this.questions = questions;
		this.onFound = onFound;
		this.used = routes.local();
	}

	@Nullable ServerRoute used() {
		return this.used;
	}

	@Nullable ReportedStatus lastStatus() {
		return this.lastStatus;
	}

	@Nullable String passedOver() {
		return this.passedOver;
	}

	boolean isServed() {
		ServerRoute present = this.used;
		return present != null && present.serves();
	}

	/**
	 * Lets a status count for the choice of the data set.
	 * @return whether another data set has replaced the one that was used so far
	 */
	boolean chooseDataSet(ServerRoute route, ReportedStatus status) {
		if (route.isLocal()) {
			this.localDataSet = status.isClient() ? null : status.dataSet();
		}
		if (status.isClient() || (this.localDataSet != null && this.localDataSet != status.dataSet())) {
			return false;
		}
		long before = this.dataSets.chosen();
		this.dataSets.answered(status.reply(), status.serves(), route.isLocal(),
				(moment) -> this.questions.leaderlessSince().test(moment), status.receivedAt());
		long chosen = this.dataSets.chosen();
		if (chosen == 0 && status.dataSet() != 0 && status.serves() && !this.surveyed) {
			this.surveyed = true;
			this.routes.servers().forEach((server) -> this.questions.ask(this.routes.to(server)));
		}
		if (chosen != before) {
			this.questions.forgetAnswers();
		}
		return chosen != before && before != 0;
	}

	/**
	 * Decides whether a server that has answered is used.
	 * @return false if it is of no use to this client, not even as the leader
	 */
	boolean answered(ServerRoute route, ReportedStatus status, @Nullable ServerRoute leader) {
		String objection = objection(status);
		if (objection != null) {
			leave(route);
			if (this.used == null && !route.isLocal()) {
				this.passedOver = "server %s %s".formatted(route, objection);
			}
			return false;
		}
		if (leader != null && leader != route && status.isDegraded() && (route.isLocal() || status.knowsLeader())) {
			if (this.used == route || this.used == null) {
				use(leader);
				this.questions.ask(leader, 0);
			}
		}
		else if (this.used == null || (this.used != route && route.serves() && (route.isLocal() || !isServed()))) {
			use(route);
		}
		if (route == this.used) {
			this.lastStatus = status;
		}
		return true;
	}

	private @Nullable String objection(ReportedStatus status) {
		if (status.isClient()) {
			return "has no vote";
		}
		if (this.dataSets.allows(status.dataSet())) {
			return null;
		}
		if (this.dataSets.chosen() != 0) {
			return "has other data than this process has used so far";
		}
		return status.serves() ? "has answered, but the others are still being asked" : null;
	}

	private void use(ServerRoute route) {
		this.used = route;
		this.passedOver = null;
		this.onFound.run();
	}

	/** A server in use that is cut off from the others is left for another one. */
	void leaveIfIsolated(ServerRoute route, ReportedStatus status, @Nullable ServerRoute leader) {
		boolean isolated = !status.knowsLeader() && leader != null && route == this.used && !route.isLocal();
		if (route.countAnswersWithoutLeader(isolated) < MAX_ANSWERS_WITHOUT_LEADER) {
			return;
		}
		if (leader != null && leader.isDisconnected()) {
			this.questions.ask(leader);
		}
		else {
			this.used = null;
			this.routes.drop(route);
		}
	}

	/** Ends the use of a server, if it is in use. */
	void leave(@Nullable ServerRoute route) {
		if (route == this.used) {
			this.used = null;
		}
	}

}
