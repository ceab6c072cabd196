package io.submarine.cluster.internal.transport;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.ClusterService;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StatusReply;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;

/** A service that follows a script, and records its requests. */
class ScriptedService implements ClusterService {

	final List<CallRequest> requests = new CopyOnWriteArrayList<>();

	final List<StreamSource<FeedChunk>> feeds = new CopyOnWriteArrayList<>();

	final List<StreamSource<ScanPage>> scans = new CopyOnWriteArrayList<>();

	private final BiConsumer<CallRequest, ReplyReceiver> script;

	ScriptedService(BiConsumer<CallRequest, ReplyReceiver> script) {
		this.script = script;
	}

	/** Returns a service that responds immediately, on the calling thread. */
	static ScriptedService answering() {
		return new ScriptedService((request, receiver) -> receiver.onReply(answer(request)));
	}

	/** Returns a service that never responds. */
	static ScriptedService silent() {
		return new ScriptedService((request, receiver) -> {
		});
	}

	/** Returns a service that stops responding after the given number of requests. */
	static ScriptedService silentAfter(int answers) {
		AtomicInteger left = new AtomicInteger(answers);
		return new ScriptedService((request, receiver) -> {
			if (left.getAndDecrement() > 0) {
				receiver.onReply(answer(request));
			}
		});
	}

	static CallReply answer(CallRequest request) {
		return CallReply.newBuilder()
			.setId(request.getId())
			.setStatus(StatusReply.newBuilder().setRevision(request.getId()))
			.build();
	}

	@Override
	public void call(CallRequest request, ReplyReceiver receiver) {
		this.requests.add(request);
		this.script.accept(request, receiver);
	}

	@Override
	public StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver) {
		StreamSource<ScanPage> source = new StreamSource<>(receiver);
		this.scans.add(source);
		return source;
	}

	@Override
	public StreamCall feed(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
		StreamSource<FeedChunk> source = new StreamSource<>(receiver);
		this.feeds.add(source);
		return source;
	}

}
