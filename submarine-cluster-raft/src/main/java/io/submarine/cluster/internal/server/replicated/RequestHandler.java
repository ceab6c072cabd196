package io.submarine.cluster.internal.server.replicated;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ClusterView;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.FollowerTerm;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.KeepAliveReply;
import io.submarine.cluster.internal.protocol.LeaderClaim;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StatusQuery;
import io.submarine.cluster.internal.protocol.StatusReply;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.protocol.TopicBatch;
import io.submarine.cluster.internal.protocol.TopicListenRequest;
import io.submarine.cluster.internal.protocol.TopicPublishReply;
import io.submarine.cluster.internal.server.DataRequests;
import io.submarine.cluster.internal.server.ServerStatus;
import io.submarine.cluster.internal.server.lifecycle.ServerFailure;
import io.submarine.cluster.internal.server.liveness.Liveness;
import io.submarine.cluster.internal.server.raft.RaftNode;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.read.TopicRelay;
import io.submarine.cluster.internal.server.storage.SnapshotPolicy;
import io.submarine.cluster.internal.server.voters.ServerReports;
import io.submarine.cluster.internal.server.voters.VoterDriver;
import io.submarine.cluster.internal.server.write.GroupCommit;

/**
 * Checks the requests of clients, and passes each request to the component of a running
 * server that handles it. This class is thread-safe.
 */
record RequestHandler(ServerSettings settings, DataRequests data, StatusTracker status, ServerFailure failure,
		VoterDriver voters, ServerReports reports, Replica replica, GroupCommit commits, SnapshotPolicy snapshots,
		Liveness liveness, TopicRelay relay, RaftNode node) {

	static final Refusal NO_RELAY = RequestRefusals
		.unavailable("this instance does not relay topic messages because it is not a server");

	/**
	 * The rejection for writes while the Raft log is at its size limit. Clients retry the
	 * write, which throttles them to the rate at which snapshots compact the log.
	 */
	private static final Refusal LOG_FULL = RequestRefusals
		.unavailable("the leader's Raft log has reached its size limit, so writes are rejected until a "
				+ "snapshot has compacted the log (see submarine.cluster.server.snapshot-log-size)");

	private static final Refusal OTHER_DATA = RequestRefusals
		.unavailable("this server does not hold the data set (the data of one bootstrapped cluster) that the "
				+ "client has been using");

	private static final Refusal NO_FOLLOWER = RequestRefusals
		.unavailable("this server is not a Raft follower, or its Raft node is busy");

	/**
	 * Handles a request that has a single response.
	 * @param local whether the caller runs in the same JVM as this server
	 */
	void call(CallRequest request, boolean local, ReplyReceiver receiver) {
		Refusal refusal = request.hasStatus() ? null : refusal(request.getDataSet());
		if (refusal != null) {
			DataRequests.refuse(request, refusal, receiver);
			return;
		}
		if (request.getCommand().getReservedKeys() && request.getCommand().getOwner() == 0 && !local) {
			DataRequests.refuse(request,
					RequestRefusals.invalid("a command that accesses reserved keys must specify an owner"), receiver);
			return;
		}
		try {
			dispatch(request, local, receiver);
		}
		catch (Error ex) {
			// Server and JRaft code runs on the caller's thread, so an Error here may
			// have left the server in an inconsistent state.
			this.failure.report(ex);
			throw ex;
		}
	}

	private void dispatch(CallRequest request, boolean local, ReplyReceiver receiver) {
		switch (request.getRequestCase()) {
			case COMMAND -> submit(request, receiver);
			case QUERY ->
				this.data.query(request, claim(request), this.status.now(), this.status::stalenessMillis, receiver);
			case TERM_QUERY -> stateTerm(request, receiver);
			case KEEP_ALIVE -> keepAlive(request, receiver);
			case TOPIC_PUBLISH -> publish(request, local, receiver);
			case STATUS -> DataRequests.reply(request,
					CallReply.newBuilder().setStatus(statusReply(request.getStatus())), receiver);
			case REQUEST_NOT_SET -> DataRequests.refuse(request,
					RequestRefusals.invalid("this server does not support the type of the request"), receiver);
		}
	}

	private @Nullable Refusal refusal(long dataSet) {
		if (this.failure.hasHappened()) {
			return RequestRefusals.unavailable("this server has failed because " + this.failure.reason());
		}
		return (dataSet != 0 && dataSet != this.voters.dataSet()) ? OTHER_DATA : null;
	}

	private @Nullable LeaderClaim claim(CallRequest request) {
		LeaderClaim claim = request.getAsksFollower() ? this.node.claim() : null;
		return (claim != null) ? claim.toBuilder().setDataSet(this.voters.dataSet()).build() : null;
	}

	private void stateTerm(CallRequest request, ReplyReceiver receiver) {
		FollowerTerm term = this.node.followerTerm();
		if (term == null) {
			DataRequests.refuse(request, NO_FOLLOWER, receiver);
			return;
		}
		DataRequests.reply(request,
				CallReply.newBuilder().setFollowerTerm(term.toBuilder().setDataSet(this.voters.dataSet())), receiver);
	}

	private void submit(CallRequest request, ReplyReceiver receiver) {
		Command command = request.getCommand();
		if ((command.hasSessionOpen() || command.hasLeaseGrant()) && this.replica.state().history() == 0) {
			// Commit the history ID first. A lease granted before that could get an ID
			// that was already used in an earlier history.
			Configure.Builder first = Configure.newBuilder().setHistory(this.voters.dataSet());
			this.commits.submit(Command.newBuilder().setConfigure(first).build(), (reply) -> submit(request, receiver),
					(refusal) -> this.data.submit(request, refusal, receiver));
			return;
		}
		this.data.submit(request, commandRefusal(request), receiver);
	}

	private @Nullable Refusal commandRefusal(CallRequest request) {
		// Check leadership before the format level. Only a leader can be sure that its
		// format level is the cluster's current level.
		boolean leading = this.status.now().leading();
		Refusal invalid = this.data.check(request);
		if (invalid == null) {
			return writeRefusal();
		}
		int level = this.replica.state().formatLevel();
		if (!leading && request.getFormatLevel() > level) {
			return RequestRefusals.notLeader(this.status.leader());
		}
		return (level < FormatLevel.REQUIRED)
				? RequestRefusals.unavailable("the Raft leader has not yet raised the format level") : invalid;
	}

	private @Nullable Refusal writeRefusal() {
		ServerStatus now = this.status.now();
		return (now.writeRefusal() == null && now.leading() && this.snapshots.isLogFull()) ? LOG_FULL
				: now.writeRefusal();
	}

	/**
	 * Handles a keep-alive request. If the request comes directly from a client instead
	 * of being relayed by another server, the response also includes the status of this
	 * server.
	 */
	private void keepAlive(CallRequest request, ReplyReceiver receiver) {
		this.liveness.take(request, (reply) -> {
			if (reply.hasKeepAlive() && !request.getKeepAlive().getRelayed()) {
				KeepAliveReply.Builder keepAlive = reply.getKeepAlive().toBuilder().setStatus(statusReply());
				DataRequests.reply(request, CallReply.newBuilder().setKeepAlive(keepAlive), receiver);
			}
			else {
				receiver.onReply(reply);
			}
		});
	}

	private StatusReply statusReply(StatusQuery query) {
		return query.getWithReport()
				? statusReply().toBuilder().setReport(this.reports.answerRejected(query.getFromVoter())).build()
				: statusReply();
	}

	private StatusReply statusReply() {
		ClusterView view = this.status.view();
		StatusReply.Builder reply = StatusReply.newBuilder()
			.setCluster(view.cluster())
			.setSelf(view.self())
			.setRole(view.role().name())
			.setStatus(view.status().name())
			.setDataSet(this.voters.dataSet())
			.addAllReplaces(this.voters.replaces())
			.setTerm(view.term())
			.setRevision(view.revision())
			.setAppliedIndex(view.appliedIndex())
			.setStalenessMillis(view.staleness().toMillis());
		if (view.leader() != null) {
			reply.setLeader(view.leader().toString());
		}
		// Followers pass on the leader's limit, because that is the limit that every
		// server knows and waits for in a recovery.
		long ofLeader = this.status.now().leading() ? 0 : this.reports.lockTrustMillisOfLeader();
		reply.setMaxLockTrustMillis((ofLeader != 0) ? ofLeader : this.settings.recoveryDelay().toMillis());
		view.servers().forEach((peer) -> reply.addPeers(peer.toString()));
		return reply.build();
	}

	StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver) {
		Refusal refusal = refusal(request.getDataSet());
		return (refusal != null) ? DataRequests.refuse(refusal, receiver)
				: this.data.scan(request, this.status::now, receiver);
	}

	StreamCall feed(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
		Refusal refusal = refusal(request.getDataSet());
		return (refusal != null) ? DataRequests.refuse(refusal, receiver)
				: this.data.feed(request, this.status::now, receiver);
	}

	private void publish(CallRequest request, boolean local, ReplyReceiver receiver) {
		if (this.status.now().client()) {
			DataRequests.refuse(request, NO_RELAY, receiver);
			return;
		}
		TopicPublishReply.Builder reply = this.relay.publish(request.getTopicPublish(), local);
		this.status.peers().forEach((peer) -> reply.addServers(peer.toString()));
		DataRequests.reply(request, CallReply.newBuilder().setTopicPublish(reply), receiver);
	}

	StreamCall listen(TopicListenRequest request, StreamReceiver<TopicBatch> receiver) {
		Refusal refusal = this.status.now().client() ? NO_RELAY : refusal(request.getDataSet());
		return (refusal != null) ? DataRequests.refuse(refusal, receiver) : this.relay.listen(request, receiver);
	}

}
