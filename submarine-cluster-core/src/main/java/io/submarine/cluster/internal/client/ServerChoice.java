package io.submarine.cluster.internal.client;

import org.jspecify.annotations.Nullable;

/**
 * Selects the read server, which handles reads and streams, according to these rules:
 * <ul>
 * <li>The local server is used whenever it is serving requests.
 * <li>A server that is starting or stopping is used only until a serving server responds.
 * <li>If the read server is degraded or partitioned from the other servers, the client
 * switches to the leader.
 * <li>A server whose data set differs from the one selected by {@link DataSetChoice} is
 * never used.
 * </ul>
 * Must be used only on the client thread, but any thread can read the volatile fields.
 */
final class ServerChoice {

	/**
	 * The client stops using a read server that reports no leader in this many
	 * consecutive responses while the client knows a leader.
	 */
	private static final int MAX_ANSWERS_WITHOUT_LEADER = 2;

	private final ServerRoutes routes;

	private final DataSetChoice dataSets;

	private final StatusRequests statusRequests;

	private final Runnable onFound;

	volatile @Nullable ServerRoute readServer;

	volatile @Nullable ReportedStatus lastStatus;

	volatile @Nullable String skipReason;

	/**
	 * Whether all servers have already been queried for the initial selection of a data
	 * set.
	 */
	private boolean surveyed;

	/**
	 * The ID of the data set that the local server has or is joining, or {@code null} if
	 * there is no local server or it has the client role. If set, no other data set is
	 * used, because a configured address may point to a server of a different cluster.
	 */
	private @Nullable Long localDataSet;

	ServerChoice(ServerRoutes routes, DataSetChoice dataSets, StatusRequests statusRequests, Runnable onFound) {
		this.routes = routes;
		this.dataSets = dataSets;
		this.statusRequests = statusRequests;
		this.onFound = onFound;
		this.readServer = routes.local();
	}

	boolean isServed() {
		ServerRoute present = this.readServer;
		return present != null && present.serves;
	}

	/**
	 * Passes a server's status to the {@link DataSetChoice}, unless that server must be
	 * ignored.
	 * @return whether the client has switched from a previously selected data set to a
	 * different one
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
				(moment) -> this.statusRequests.leaderlessSince().test(moment), status.receivedAt());
		long chosen = this.dataSets.chosen();
		if (chosen == 0 && status.dataSet() != 0 && status.serves() && !this.surveyed) {
			this.surveyed = true;
			this.routes.servers().forEach((server) -> this.statusRequests.ask(this.routes.to(server)));
		}
		if (chosen != before) {
			this.statusRequests.forgetAnswers();
		}
		return chosen != before && before != 0;
	}

	/**
	 * Decides whether to use a server that has reported its status as the read server.
	 * @return {@code false} if this client cannot use the server at all, neither for
	 * reads nor as the leader
	 */
	boolean answered(ServerRoute route, ReportedStatus status, @Nullable ServerRoute leader) {
		String objection = objection(status);
		if (objection != null) {
			leave(route);
			if (this.readServer == null && !route.isLocal()) {
				this.skipReason = "server %s %s".formatted(route, objection);
			}
			return false;
		}
		if (leader != null && leader != route && status.isDegraded() && (route.isLocal() || status.knowsLeader())) {
			if (this.readServer == route || this.readServer == null) {
				use(leader);
				this.statusRequests.ask(leader, 0);
			}
		}
		else if (this.readServer == null
				|| (this.readServer != route && route.serves && (route.isLocal() || !isServed()))) {
			use(route);
		}
		if (route == this.readServer) {
			this.lastStatus = status;
		}
		return true;
	}

	private @Nullable String objection(ReportedStatus status) {
		if (status.isClient()) {
			return "is not a voter";
		}
		if (this.dataSets.allows(status.dataSet())) {
			return null;
		}
		if (status.dataSet() == this.dataSets.chosen()) {
			return "has data that another server has taken over";
		}
		if (this.dataSets.chosen() != 0) {
			return "has a different data set than the one this instance has been using";
		}
		return status.serves()
				? "has responded, but this instance is still checking whether the other servers have the same data"
				: null;
	}

	private void use(ServerRoute route) {
		this.readServer = route;
		this.skipReason = null;
		this.onFound.run();
	}

	/**
	 * Stops using the read server if it appears to be partitioned from the other servers,
	 * which is the case if it repeatedly reports no leader although this client knows
	 * one.
	 */
	void leaveIfIsolated(ServerRoute route, ReportedStatus status, @Nullable ServerRoute leader) {
		boolean isolated = !status.knowsLeader() && leader != null && route == this.readServer && !route.isLocal();
		route.answersWithoutLeader = isolated ? route.answersWithoutLeader + 1 : 0;
		if (route.answersWithoutLeader < MAX_ANSWERS_WITHOUT_LEADER) {
			return;
		}
		if (leader != null && leader.isDisconnected()) {
			this.statusRequests.ask(leader);
		}
		else {
			this.readServer = null;
			this.routes.drop(route);
		}
	}

	/**
	 * Stops using the given server if it is the current read server.
	 */
	void leave(@Nullable ServerRoute route) {
		if (route == this.readServer) {
			this.readServer = null;
		}
	}

}
