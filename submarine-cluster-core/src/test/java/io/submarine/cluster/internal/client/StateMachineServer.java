package io.submarine.cluster.internal.client;

import io.submarine.cluster.ClusterView;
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

/**
 * A fake in-process server for a {@link StateMachineClient}. It supports only local
 * reads.
 */
public final class StateMachineServer implements LocalServer {

	private final StateMachineClient client;

	private volatile @Nullable Refusal refusal;

	private volatile long stalenessMillis;

	public StateMachineServer(StateMachineClient client) {
		this.client = client;
	}

	/**
	 * Rejects local reads with the given reason, or accepts them again if the reason is
	 * {@code null}.
	 */
	public void refuse(@Nullable Refusal newRefusal) {
		this.refusal = newRefusal;
	}

	/** Sets the reported time since the last message from a leader. */
	public void lag(long newStalenessMillis) {
		this.stalenessMillis = newStalenessMillis;
	}

	@Override
	public void start() {
		// This fake server is always running.
	}

	@Override
	public ServerAddress address() {
		return new ServerAddress("127.0.0.1", 6060);
	}

	@Override
	public ClusterView view() {
		return this.client.view();
	}

	@Override
	public @Nullable Refusal localReadRefusal() {
		return this.refusal;
	}

	@Override
	public @Nullable Entry localGet(String key) {
		return this.client.state().get(key);
	}

	@Override
	public long localRevision() {
		return this.client.state().revision();
	}

	@Override
	public long localChangesAfter(long revision) {
		return this.client.state().changesAfter(revision);
	}

	@Override
	public long stalenessMillis() {
		return this.stalenessMillis;
	}

	@Override
	public void call(CallRequest request, ReplyReceiver receiver) {
		throw new UnsupportedOperationException();
	}

	@Override
	public StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver) {
		throw new UnsupportedOperationException();
	}

	@Override
	public StreamCall feed(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
		throw new UnsupportedOperationException();
	}

}
