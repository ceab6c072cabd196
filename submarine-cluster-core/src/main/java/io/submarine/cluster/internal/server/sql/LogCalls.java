package io.submarine.cluster.internal.server.sql;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.LongStream;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandText;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StatusReply;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.protocol.TopicBatch;
import io.submarine.cluster.internal.protocol.TopicListenRequest;
import io.submarine.cluster.internal.server.DataRequests;

/**
 * Handles the calls of the client in this process. To that client, this instance is
 * always the leader of a cluster with one server, so the client retries a rejected call
 * here until its timeout. This class is thread-safe.
 *
 * @param lifecycle the source of the current runtime
 * @param status the source of the current status
 * @param identity the identity of this instance
 */
record LogCalls(LogLifecycle lifecycle, LogStatus status, Identity identity) implements LocalServer {

	private static final Refusal RELOADED = RequestRefusals
		.unavailable("this instance has loaded the cluster's state again");

	@Override
	public void call(CallRequest request, ReplyReceiver receiver) {
		LogRuntime runtime = runtime(request.getDataSet());
		Consumer<Refusal> refuse = (refusal) -> DataRequests.refuse(request, refusal, receiver);
		if (request.hasStatus()) {
			DataRequests.reply(request, CallReply.newBuilder().setStatus(statusReply()), receiver);
		}
		else if (runtime == null) {
			refuse.accept(refusal());
		}
		else if (request.hasCommand()) {
			submit(runtime, request, receiver);
		}
		else if (request.hasQuery()) {
			query(runtime, request, receiver);
		}
		else if (request.hasKeepAlive()) {
			runtime.keepAlive(request.getKeepAlive(),
					(reply) -> DataRequests.reply(request, CallReply.newBuilder().setKeepAlive(reply), receiver),
					refuse);
		}
		else if (request.hasTopicPublish()) {
			runtime.topics.publish(request.getTopicPublish(),
					(reply) -> DataRequests.reply(request, CallReply.newBuilder().setTopicPublish(reply), receiver),
					refuse);
		}
		else {
			refuse.accept(RequestRefusals.invalid("database mode does not support the type of the request"));
		}
	}

	private @Nullable LogRuntime runtime(long dataSet) {
		// The data set changes before the next runtime starts, so it must be read second.
		LogRuntime runtime = this.lifecycle.phase().runtime();
		return (dataSet == 0 || dataSet == this.lifecycle.dataSet()) ? runtime : null;
	}

	private Refusal refusal() {
		return Objects.requireNonNullElse(this.status.now().writeRefusal(), RELOADED);
	}

	private void submit(LogRuntime runtime, CallRequest request, ReplyReceiver receiver) {
		DataRequests requests = runtime.requests;
		Refusal invalid = CommandText.isValid(request.getCommand()) ? requests.check(request)
				: DataRequests.NOT_UNICODE;
		requests.submit(request, (invalid != null) ? invalid : this.status.now().writeRefusal(), receiver);
	}

	private void query(LogRuntime runtime, CallRequest request, ReplyReceiver receiver) {
		Query query = request.getQuery();
		if (!query.getAwaitDeletion().isEmpty() || query.getMinRevision() > runtime.replica.state().revision()) {
			runtime.poller.hurry();
		}
		runtime.requests.query(request, null, this.status.now(), this::stalenessMillis, receiver);
	}

	private StatusReply statusReply() {
		String self = address().toString();
		long dataSet = this.lifecycle.dataSet();
		// Only the data set matters to the client, which takes its view from view().
		return StatusReply.newBuilder()
			.setSelf(self)
			.setLeader(self)
			.addPeers(self)
			.setRole(RaftRole.LEADER.name())
			.setStatus(ClusterStatus.AVAILABLE.name())
			.setTerm(LogRuntime.TERM)
			.setDataSet(dataSet)
			.addAllReplaces(LongStream.range(1, dataSet).boxed().toList())
			.build();
	}

	@Override
	public StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver) {
		LogRuntime runtime = runtime(request.getDataSet());
		return (runtime != null) ? runtime.requests.scan(request, this.status::now, receiver)
				: DataRequests.refuse(refusal(), receiver);
	}

	@Override
	public StreamCall feed(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
		LogRuntime runtime = runtime(request.getDataSet());
		return (runtime != null) ? runtime.requests.feed(request, this.status::now, receiver)
				: DataRequests.refuse(refusal(), receiver);
	}

	@Override
	public StreamCall listen(TopicListenRequest request, StreamReceiver<TopicBatch> receiver) {
		LogRuntime runtime = runtime(request.getDataSet());
		return (runtime != null) ? runtime.topics.relay().listen(request, receiver)
				: DataRequests.refuse(refusal(), receiver);
	}

	@Override
	public void prepare() {
		this.lifecycle.prepare();
	}

	@Override
	public void start() {
		this.lifecycle.start();
	}

	@Override
	public boolean handlesAllCalls() {
		return true;
	}

	@Override
	public ServerAddress address() {
		return this.identity.address();
	}

	@Override
	public ClusterView view() {
		return this.status.view();
	}

	@Override
	public @Nullable Refusal budgetRefusal(Command command) {
		LogRuntime runtime = runtime(0);
		return (runtime != null) ? runtime.budgets.refusal(command, runtime.replica.state()) : null;
	}

	@Override
	public @Nullable Refusal localReadRefusal() {
		return this.status.now().localReadRefusal();
	}

	@Override
	public @Nullable Entry localGet(String key) {
		LogRuntime runtime = runtime(0);
		return (runtime != null) ? runtime.replica.state().get(key) : null;
	}

	@Override
	public long localRevision() {
		LogRuntime runtime = runtime(0);
		return (runtime != null) ? runtime.replica.state().revision() : 0;
	}

	@Override
	public long localChangesAfter(long revision) {
		LogRuntime runtime = runtime(0);
		return (runtime != null) ? runtime.replica.state().changesAfter(revision) : 0;
	}

	@Override
	public boolean isBehind() {
		LogRuntime runtime = runtime(0);
		return runtime == null || runtime.follower.isBehind(this.lifecycle.reloads() > 0);
	}

	@Override
	public long stalenessMillis() {
		LogRuntime runtime = runtime(0);
		return (runtime != null) ? TimeUnit.NANOSECONDS.toMillis(runtime.follower.stalenessNanos()) : Long.MAX_VALUE;
	}

}
