package io.submarine.cluster.internal.server;

import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.ClusterService;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandText;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.KeepAlive;
import io.submarine.cluster.internal.protocol.KeepAliveReply;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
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
import io.submarine.cluster.internal.server.lifecycle.ServerLifecycle;
import io.submarine.cluster.internal.server.read.PendingRead;
import io.submarine.cluster.internal.server.write.PendingCommand;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.transport.raft.PeerIds;

/**
 * Handles client requests by dispatching them to the current {@link ServerRuntime}.
 * Remains valid across restarts of the server, and rejects all requests while the server
 * is stopped.
 */
class ServerCalls implements ClusterService {

	private static final long DEFAULT_TIMEOUT_MILLIS = 5000;

	private static final Refusal NOT_RUNNING = RequestRefusals.unavailable("this server is not running");

	static final Refusal NO_RELAY = RequestRefusals
		.unavailable("this instance does not relay topic messages because it is not a server");

	/**
	 * The rejection for writes while the Raft log is at its size limit. Clients retry the
	 * write, which throttles them to the rate at which snapshots compact the log.
	 */
	private static final Refusal LOG_FULL = RequestRefusals
		.unavailable("the leader's Raft log has reached its size limit, so writes are rejected until a "
				+ "snapshot has compacted the log (see submarine.cluster.server.snapshot-log-size)");

	/**
	 * The response to a write that was committed after the database lease had expired. A
	 * takeover may already have chosen a log without that write, and would not report its
	 * loss.
	 */
	private static final Refusal LEASE_EXPIRED = RequestRefusals
		.outcomeUnknown("the leader's lease in the database expired before the write was committed");

	private static final Refusal OTHER_DATA = RequestRefusals
		.unavailable("this server does not hold the data set (the data of one bootstrapped cluster) that the "
				+ "client has been using");

	/**
	 * The operations that only the Raft leader may propose. They are rejected if a client
	 * sends them.
	 */
	private static final Set<Command.OperationCase> LEADERS_OWN = EnumSet.of(Command.OperationCase.LEASE_EXPIRE,
			Command.OperationCase.EXPIRE, Command.OperationCase.MEMBER_REPORT, Command.OperationCase.CONFIGURE,
			Command.OperationCase.OPERATION_NOT_SET);

	final ServerLifecycle<ServerRuntime> lifecycle;

	ServerCalls(ServerLifecycle<ServerRuntime> lifecycle) {
		this.lifecycle = lifecycle;
	}

	@Override
	public void call(CallRequest request, ReplyReceiver receiver) {
		ServerRuntime server = this.lifecycle.runtime();
		if (server == null) {
			refuse(request, NOT_RUNNING, receiver);
			return;
		}
		Refusal refusal = request.hasStatus() ? null : refusal(server, request.getDataSet());
		if (refusal != null) {
			refuse(request, refusal, receiver);
			return;
		}
		if (request.getCommand().getReservedKeys() && request.getCommand().getOwner() == 0 && !isLocal()) {
			refuse(request, RequestRefusals.invalid("a command that accesses reserved keys must specify an owner"),
					receiver);
			return;
		}
		try {
			dispatch(server, request, receiver);
		}
		catch (Error ex) {
			// Server and JRaft code runs on the caller's thread, so an Error here may
			// have left the server in an inconsistent state.
			server.failure.report(ex);
			throw ex;
		}
	}

	private void dispatch(ServerRuntime server, CallRequest request, ReplyReceiver receiver) {
		// Remote callers depend on the network threads, which the watchdog must then
		// monitor.
		if (request.hasCommand() || !isLocal()) {
			server.rest.wake();
		}
		switch (request.getRequestCase()) {
			case COMMAND -> submit(server, request, receiver);
			case QUERY -> query(server, request, receiver);
			case KEEP_ALIVE -> keepAlive(server, request, receiver);
			case TOPIC_PUBLISH -> publish(server, request, receiver);
			case STATUS ->
				reply(request, CallReply.newBuilder().setStatus(status(server, request.getStatus())), receiver);
			case REQUEST_NOT_SET -> refuse(request,
					RequestRefusals.invalid("this server does not support the type of the request"), receiver);
		}
	}

	/**
	 * Returns whether the caller runs in the same JVM as this server.
	 */
	boolean isLocal() {
		return false;
	}

	private static @Nullable Refusal refusal(ServerRuntime server, long dataSet) {
		if (server.failure.hasHappened()) {
			return RequestRefusals.unavailable("this server has failed because " + server.failure.reason());
		}
		if (server.lacksLease() && server.status.now().linearizableReadRefusal() == null) {
			// After a pause of this process, the periodic update would come too late.
			server.status.update();
		}
		return (dataSet != 0 && dataSet != server.voters.dataSet()) ? OTHER_DATA : null;
	}

	private void submit(ServerRuntime server, CallRequest request, ReplyReceiver receiver) {
		Command command = request.getCommand();
		if ((command.hasSessionOpen() || command.hasLeaseGrant()) && server.replica.state().history() == 0) {
			// Commit the history ID first. A lease granted before that could get an ID
			// that was already used in an earlier history.
			Configure.Builder first = Configure.newBuilder().setHistory(server.voters.dataSet());
			server.commits.submit(Command.newBuilder().setConfigure(first).build(),
					(reply) -> submit(server, request, receiver),
					(refusal) -> submit(server, request, refusal, receiver));
			return;
		}
		submit(server, request, commandRefusal(server, request), receiver);
	}

	/**
	 * Passes a command to the leader's queue even if it must be rejected, because the
	 * queue then ends the command's flow. If the rejection is lost, the client resends
	 * the command, and no later write may have been applied by then.
	 */
	private static void submit(ServerRuntime server, CallRequest request, @Nullable Refusal unable,
			ReplyReceiver receiver) {
		long begin = server.instrumentation.begin();
		server.commits.submit(new PendingCommand(request.getCommand(), request.getTerm(), request.getFlow(),
				deadline(request.getTimeoutMillis()), (reply) -> {
					server.instrumentation.applied(begin, reply);
					if (server.lacksLease()) {
						refuse(request, LEASE_EXPIRED, receiver);
						return;
					}
					reply(request, CallReply.newBuilder().setCommand(reply), receiver);
				}, (refusal) -> {
					server.instrumentation.refused(begin, refusal);
					refuse(request, refusal, receiver);
				}), unable);
	}

	private static @Nullable Refusal commandRefusal(ServerRuntime server, CallRequest request) {
		Command command = request.getCommand();
		// Check leadership before reading the format level. Only a leader can be sure
		// that its format level is the cluster's current level.
		boolean leading = server.status.now().leading();
		int level = server.replica.state().formatLevel();
		String tooNew = (request.getFormatLevel() > level) ? FormatLevel.refusal(command, level) : null;
		if (tooNew != null) {
			return leading ? RequestRefusals.invalid(tooNew) : RequestRefusals.notLeader(server.status.leader());
		}
		if (LEADERS_OWN.contains(command.getOperationCase())) {
			return RequestRefusals
				.invalid("clients are not allowed to send the operation " + command.getOperationCase());
		}
		if (command.getSerializedSize() > server.maxCommandBytes) {
			return RequestRefusals.invalid(
					"the write has a size of %s bytes, which exceeds the limit of %s bytes for a message between servers"
						.formatted(command.getSerializedSize(), server.maxCommandBytes));
		}
		return writeRefusal(server);
	}

	private static @Nullable Refusal writeRefusal(ServerRuntime server) {
		ServerStatus now = server.status.now();
		return (now.writeRefusal() == null && now.leading() && server.snapshots.isLogFull()) ? LOG_FULL
				: now.writeRefusal();
	}

	private void query(ServerRuntime server, CallRequest request, ReplyReceiver receiver) {
		Query query = request.getQuery();
		long begin = server.instrumentation.begin();
		server.reader.await(query, server.status.now().readRefusal(query.getConsistency()),
				new PendingRead(deadline(request.getTimeoutMillis()), () -> {
					QueryReply reply = server.liveness.withLatestHeartbeats(server.reader.query(query));
					if (query.getConsistency() == Query.Consistency.LOCAL) {
						reply = reply.toBuilder().setStalenessMillis(server.status.stalenessMillis()).build();
					}
					server.instrumentation.read(begin, query, true);
					reply(request, CallReply.newBuilder().setQuery(reply), receiver);
				}, (refusal) -> {
					server.instrumentation.read(begin, query, false);
					refuse(request, refusal, receiver);
				}));
	}

	/**
	 * Handles a keep-alive request. If the request comes directly from a client instead
	 * of being relayed by another server, the response also includes the status of this
	 * server.
	 */
	private void keepAlive(ServerRuntime server, CallRequest request, ReplyReceiver receiver) {
		server.liveness.take(request, (reply) -> {
			if (reply.hasKeepAlive() && !request.getKeepAlive().getRelayed()) {
				KeepAliveReply.Builder keepAlive = reply.getKeepAlive().toBuilder().setStatus(status(server));
				reply(request, CallReply.newBuilder().setKeepAlive(keepAlive), receiver);
			}
			else {
				receiver.onReply(reply);
			}
		});
	}

	private static StatusReply status(ServerRuntime server, StatusQuery query) {
		return query.getWithReport()
				? status(server).toBuilder().setReport(server.reports.answerRejected(query.getFromVoter())).build()
				: status(server);
	}

	private static StatusReply status(ServerRuntime server) {
		ClusterView view = server.status.view();
		StatusReply.Builder reply = StatusReply.newBuilder()
			.setCluster(view.cluster())
			.setSelf(view.self())
			.setRole(view.role().name())
			.setStatus(view.status().name())
			.setDataSet(server.voters.dataSet())
			.setHistory(server.replica.state().history())
			.addAllReplaces(server.voters.replaces())
			.setTerm(view.term())
			.setRevision(view.revision())
			.setAppliedIndex(view.appliedIndex())
			.setStalenessMillis(view.staleness().toMillis());
		if (view.leader() != null) {
			reply.setLeader(view.leader().toString());
		}
		String pause = server.status.pause();
		if (pause != null) {
			reply.setPause(pause);
		}
		// Followers pass on the leader's limit, because that is the limit that every
		// server knows and waits for in a recovery.
		long ofLeader = server.status.now().leading() ? 0 : server.reports.lockTrustMillisOfLeader();
		reply.setMaxLockTrustMillis((ofLeader != 0) ? ofLeader : server.settings.recoveryDelay().toMillis());
		reply.setUsesDatabase(server.databaseMode);
		view.servers().stream().filter(PeerIds::isKnown).forEach((peer) -> reply.addPeers(peer.toString()));
		return reply.build();
	}

	@Override
	public StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver) {
		ServerRuntime server = this.lifecycle.runtime();
		Refusal refusal = (server != null) ? refusal(server, request.getDataSet()) : null;
		if (server == null || refusal != null) {
			return refuse(Objects.requireNonNullElse(refusal, NOT_RUNNING), receiver);
		}
		return server.reader.scan(request, receiver, deadline(0),
				() -> server.status.now().readRefusal(request.getConsistency()));
	}

	@Override
	public StreamCall feed(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
		ServerRuntime server = this.lifecycle.runtime();
		Refusal refusal = (server != null) ? refusal(server, request.getDataSet()) : null;
		if (server == null || refusal != null) {
			return refuse(Objects.requireNonNullElse(refusal, NOT_RUNNING), receiver);
		}
		return server.reader.feed(request, receiver, deadline(0), () -> feedRefusal(server.status.now(), request));
	}

	/**
	 * Returns the reason for rejecting a change feed request, or {@code null} to accept
	 * it. A server without a leader receives no changes, so it rejects the request to
	 * make the client try another server.
	 */
	private static @Nullable Refusal feedRefusal(ServerStatus now, FeedRequest request) {
		return (now.linearizableReadRefusal() != null || request.getFromRevision() == 0) ? now.linearizableReadRefusal()
				: now.localReadRefusal();
	}

	private void publish(ServerRuntime server, CallRequest request, ReplyReceiver receiver) {
		if (server.status.now().client()) {
			refuse(request, NO_RELAY, receiver);
			return;
		}
		TopicPublishReply.Builder reply = server.relay.publish(request.getTopicPublish(), isLocal());
		server.status.peers().stream().filter(PeerIds::isKnown).forEach((peer) -> reply.addServers(peer.toString()));
		reply(request, CallReply.newBuilder().setTopicPublish(reply), receiver);
	}

	@Override
	public StreamCall listen(TopicListenRequest request, StreamReceiver<TopicBatch> receiver) {
		ServerRuntime server = this.lifecycle.runtime();
		if (server == null) {
			return refuse(NOT_RUNNING, receiver);
		}
		Refusal refusal = server.status.now().client() ? NO_RELAY : refusal(server, request.getDataSet());
		return (refusal != null) ? refuse(refusal, receiver) : server.relay.listen(request, receiver);
	}

	private static StreamCall refuse(Refusal refusal, StreamReceiver<?> receiver) {
		receiver.onFailure(new LinkException(refusal.getMessage(), false, null));
		return StreamCall.ENDED;
	}

	private static void refuse(CallRequest request, Refusal refusal, ReplyReceiver receiver) {
		reply(request, CallReply.newBuilder().setRefusal(refusal), receiver);
	}

	private static void reply(CallRequest request, CallReply.Builder reply, ReplyReceiver receiver) {
		receiver.onReply(reply.setId(request.getId()).build());
	}

	private static long deadline(long timeoutMillis) {
		long millis = (timeoutMillis > 0) ? timeoutMillis : DEFAULT_TIMEOUT_MILLIS;
		return Clock.SYSTEM.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
	}

	/**
	 * The variant for the client in the same JVM. It additionally offers local reads that
	 * access the replica directly, without a request.
	 */
	static final class Local extends ServerCalls implements LocalServer {

		private static final Refusal NOT_UNICODE = RequestRefusals
			.invalid("the write contains text that is not valid Unicode because it has an unpaired surrogate");

		private final JRaftClusterServer server;

		Local(JRaftClusterServer server, ServerLifecycle<ServerRuntime> lifecycle) {
			super(lifecycle);
			this.server = server;
		}

		@Override
		public void call(CallRequest request, ReplyReceiver receiver) {
			if (request.hasCommand() && !CommandText.isValid(request.getCommand())) {
				refuse(request, NOT_UNICODE, receiver);
			}
			else {
				super.call(request, receiver);
			}
		}

		@Override
		boolean isLocal() {
			return true;
		}

		@Override
		public void start() {
			this.server.start();
		}

		@Override
		public ServerAddress address() {
			return this.server.address();
		}

		@Override
		public ClusterView view() {
			return this.server.view();
		}

		@Override
		public boolean isResting() {
			return resting() != null;
		}

		@Override
		public CompletionStage<Void> endOfRest() {
			ServerRuntime present = resting();
			return (present != null) ? present.rest.end() : CompletableFuture.completedStage(null);
		}

		private @Nullable ServerRuntime resting() {
			ServerRuntime present = this.lifecycle.runtime();
			return (present != null && present.rest.isResting() && !present.failure.hasHappened()
					&& present.status.now().status() == ClusterStatus.AVAILABLE) ? present : null;
		}

		@Override
		public @Nullable KeepAliveReply renewWhileResting(KeepAlive request) {
			ServerRuntime present = resting();
			return (present != null && present.node.leadsAlone()) ? present.liveness.renewAlone(request) : null;
		}

		@Override
		public @Nullable Refusal localReadRefusal() {
			ServerRuntime present = this.lifecycle.runtime();
			return (present != null) ? present.status.now().localReadRefusal() : NOT_RUNNING;
		}

		@Override
		public @Nullable Entry localGet(String key) {
			ServerRuntime present = this.lifecycle.runtime();
			return (present != null) ? present.replica.state().get(key) : null;
		}

		@Override
		public long localRevision() {
			ServerRuntime present = this.lifecycle.runtime();
			return (present != null) ? present.replica.state().revision() : 0;
		}

		@Override
		public long stalenessMillis() {
			ServerRuntime present = this.lifecycle.runtime();
			return (present != null) ? present.status.stalenessMillis() : Long.MAX_VALUE;
		}

	}

}
