package io.submarine.cluster.internal.server.replicated;

import java.util.Objects;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.CommandText;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.protocol.TopicBatch;
import io.submarine.cluster.internal.protocol.TopicListenRequest;
import io.submarine.cluster.internal.server.DataRequests;
import io.submarine.cluster.internal.server.lifecycle.ServerLifecycle;

/**
 * Passes client requests to the {@link RequestHandler} of the current
 * {@link ServerRuntime}. Remains valid across restarts of the server, and rejects all
 * requests while the server is stopped.
 *
 * @param local whether the callers run in the same JVM as this server. Only such callers
 * use the methods that access the replica directly, without a request
 */
record ServerCalls(ServerContext context, ServerLifecycle<ServerRuntime> lifecycle,
		boolean local) implements LocalServer {

	private static final Refusal NOT_RUNNING = RequestRefusals.unavailable("this server is not running");

	@Nullable ServerParts parts() {
		ServerRuntime runtime = this.lifecycle.runtime();
		return (runtime != null) ? runtime.parts() : null;
	}

	@Override
	public void call(CallRequest request, ReplyReceiver receiver) {
		ServerParts server = parts();
		if (this.local && request.hasCommand() && !CommandText.isValid(request.getCommand())) {
			DataRequests.refuse(request, DataRequests.NOT_UNICODE, receiver);
		}
		else if (server == null) {
			DataRequests.refuse(request, NOT_RUNNING, receiver);
		}
		else {
			server.requests().call(request, this.local, receiver);
		}
	}

	@Override
	public StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver) {
		ServerParts server = parts();
		return (server != null) ? server.requests().scan(request, receiver)
				: DataRequests.refuse(NOT_RUNNING, receiver);
	}

	@Override
	public StreamCall feed(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
		ServerParts server = parts();
		return (server != null)
				? server.requests().feed(request, this.local ? receiver : new RemoteReader(receiver, server))
				: DataRequests.refuse(NOT_RUNNING, receiver);
	}

	@Override
	public StreamCall listen(TopicListenRequest request, StreamReceiver<TopicBatch> receiver) {
		ServerParts server = parts();
		return (server != null) ? server.requests().listen(request, receiver)
				: DataRequests.refuse(NOT_RUNNING, receiver);
	}

	@Override
	public void start() {
		this.lifecycle.start();
	}

	@Override
	public ServerAddress address() {
		ServerParts present = parts();
		return (present != null) ? present.address() : this.context.settings().self();
	}

	@Override
	public ClusterView view() {
		ServerParts present = parts();
		return (present != null) ? present.status().view()
				: Objects.requireNonNull(this.context.viewWithoutRuntime().get());
	}

	@Override
	public @Nullable Refusal localReadRefusal() {
		ServerParts present = parts();
		return (present != null) ? present.status().now().localReadRefusal() : NOT_RUNNING;
	}

	@Override
	public @Nullable Entry localGet(String key) {
		ServerParts present = parts();
		return (present != null) ? present.state().get(key) : null;
	}

	@Override
	public long localRevision() {
		ServerParts present = parts();
		return (present != null) ? present.state().revision() : 0;
	}

	@Override
	public long localChangesAfter(long revision) {
		ServerParts present = parts();
		return (present != null) ? present.state().changesAfter(revision) : 0;
	}

	@Override
	public long stalenessMillis() {
		ServerParts present = parts();
		return (present != null) ? present.status().stalenessMillis() : Long.MAX_VALUE;
	}

	@Override
	public void changesWanted() {
		ServerParts present = parts();
		if (present != null) {
			present.hurry();
		}
	}

	/** A remote client receives only the changes that its readers want. */
	private record RemoteReader(StreamReceiver<FeedChunk> receiver,
			ServerParts server) implements StreamReceiver<FeedChunk> {

		@Override
		public void onNext(FeedChunk chunk) {
			this.receiver.onNext(chunk);
			if (chunk.getItemsCount() > 0) {
				this.server.hurry();
			}
		}

		@Override
		public void onEnd() {
			this.receiver.onEnd();
		}

		@Override
		public void onFailure(LinkException failure) {
			this.receiver.onFailure(failure);
		}

	}

}
