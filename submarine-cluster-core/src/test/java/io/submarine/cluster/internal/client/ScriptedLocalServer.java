package io.submarine.cluster.internal.client;

import java.time.Duration;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import org.jspecify.annotations.Nullable;

/** Exposes a scripted server to a client as the server that runs in the same process. */
final class ScriptedLocalServer implements LocalServer {

	private final ScriptedServers servers;

	private final ScriptedServer server;

	/** Carries the in-process calls. Unlike a network connection, it is never closed. */
	private final ScriptedConnection inside;

	ScriptedLocalServer(ScriptedServers servers, ScriptedServer server) {
		this.servers = servers;
		this.server = server;
		this.inside = new ScriptedConnection(servers, server.address(), server);
	}

	/** Fails all open streams, as a server does at shutdown. */
	void loseStreams() {
		this.inside.lose();
	}

	@Override
	public void start() {
		// This fake server is always running.
	}

	@Override
	public ServerAddress address() {
		return this.server.address();
	}

	@Override
	public ClusterView view() {
		if (this.server.removed) {
			return new ClusterView("flock", address().toString(), RaftRole.CLIENT, ClusterStatus.UNAVAILABLE, null, 1,
					0, 0, this.servers.addresses(), Duration.ZERO, "it was removed");
		}
		return new ClusterView("flock", address().toString(), RaftRole.FOLLOWER,
				this.server.starting ? ClusterStatus.STARTING
						: this.server.lonely ? ClusterStatus.READ_ONLY : ClusterStatus.AVAILABLE,
				null, 1, localRevision(), 0, this.servers.addresses(), Duration.ZERO, null);
	}

	@Override
	public @Nullable Refusal localReadRefusal() {
		return null;
	}

	@Override
	public @Nullable Entry localGet(String key) {
		return this.server.state().get(key);
	}

	@Override
	public long localRevision() {
		return this.server.state().revision();
	}

	@Override
	public long localChangesAfter(long revision) {
		return this.server.state().changesAfter(revision);
	}

	@Override
	public long stalenessMillis() {
		return 0;
	}

	@Override
	public void call(CallRequest request, ReplyReceiver receiver) {
		this.inside.call(request, receiver);
	}

	@Override
	public StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver) {
		return this.inside.scan(request, receiver);
	}

	@Override
	public StreamCall feed(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
		return this.inside.feed(request, receiver);
	}

}
