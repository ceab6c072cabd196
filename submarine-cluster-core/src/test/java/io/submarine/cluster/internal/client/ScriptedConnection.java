package io.submarine.cluster.internal.client;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import org.jspecify.annotations.Nullable;

/** A fake connection that a test can break. Its server may be down or may not exist. */
final class ScriptedConnection implements Connection {

	private final ScriptedServers servers;

	private final ServerAddress address;

	private final @Nullable ScriptedServer server;

	private final Set<Flight> flights = ConcurrentHashMap.newKeySet();

	private final Set<ScriptedStream<?>> streams = ConcurrentHashMap.newKeySet();

	private volatile boolean closed;

	/**
	 * Whether the connection is breaking. New calls fail until all calls in flight have
	 * failed.
	 */
	private volatile boolean losing;

	ScriptedConnection(ScriptedServers servers, ServerAddress address, @Nullable ScriptedServer server) {
		this.servers = servers;
		this.address = address;
		this.server = server;
	}

	ServerAddress address() {
		return this.address;
	}

	boolean isClosed() {
		return this.closed;
	}

	boolean leadsTo(ScriptedServer other) {
		return this.server == other;
	}

	private boolean isUp() {
		return !this.closed && !this.losing && this.server != null && this.server.isUp();
	}

	@Override
	public void call(CallRequest request, ReplyReceiver receiver) {
		this.servers.attempts.incrementAndGet();
		ScriptedServer reached = this.server;
		if (!isUp() || reached == null) {
			receiver.onFailure(new LinkException(this.address + " is not connected", false, null));
			return;
		}
		Flight flight = new Flight(receiver);
		this.flights.add(flight);
		if (this.losing) {
			flight.lose();
			return;
		}
		long term = this.servers.term();
		if (this.servers.inline) {
			handle(reached, request, flight, term);
		}
		else {
			reached.run(() -> handle(reached, request, flight, term));
		}
	}

	private void handle(ScriptedServer reached, CallRequest request, Flight flight, long term) {
		if (!this.flights.contains(flight)) {
			return;
		}
		if (request.hasCommand() && term != this.servers.term()) {
			flight.answer(reached.deposed(request));
			return;
		}
		if (reached.hasRefusedItsFlow(request)) {
			reached.inEndedFlows.incrementAndGet();
			flight.answer(reached.refusal(request, Fault.UNAVAILABLE));
			return;
		}
		switch (this.servers.fault(reached, request)) {
			case NONE -> flight.answer(reached.answer(request));
			case REQUEST_LOST -> lose();
			case ANSWER_LOST -> {
				reached.answer(request);
				lose();
			}
			case REQUEST_LATE -> {
				lose();
				this.servers.later(() -> reached.answer(request));
			}
			case ANSWER_HELD -> {
				CallReply answer = reached.answer(request);
				this.servers.held.add(() -> flight.answer(answer));
			}
			case SILENT -> reached.nothing();
			case SILENT_DONE -> reached.answer(request);
			case UNKNOWN_DONE -> {
				reached.answer(request);
				flight.answer(reached.refusal(request, Fault.UNKNOWN_DONE));
			}
			case UNKNOWN_NOT_DONE -> flight.answer(reached.refusal(request, Fault.UNKNOWN_NOT_DONE));
			case QUEUE_FULL -> flight.answer(reached.refusal(request, Fault.QUEUE_FULL));
			case NO_QUORUM -> flight.answer(reached.refusal(request, Fault.NO_QUORUM));
			case UNAVAILABLE -> flight.answer(reached.refusal(request, Fault.UNAVAILABLE));
		}
	}

	@Override
	public StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver) {
		if (this.server != null) {
			this.server.scanned = true;
		}
		return track(ScriptedStream.scan(this.server, request, receiver));
	}

	@Override
	public StreamCall feed(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
		return track(ScriptedStream.feed(this.server, request, receiver));
	}

	private StreamCall track(ScriptedStream<?> stream) {
		this.streams.add(stream);
		if (!isUp() || (this.server != null && this.server.refusesStreams)) {
			stream.lose(false);
		}
		return stream;
	}

	/**
	 * Fails all calls in flight. Later calls behave as if the client had reconnected.
	 */
	void lose() {
		this.losing = true;
		for (Flight flight : this.flights) {
			flight.lose();
		}
		for (ScriptedStream<?> stream : this.streams) {
			stream.lose(true);
		}
		this.streams.clear();
		this.losing = false;
	}

	@Override
	public void close() {
		this.closed = true;
		lose();
	}

	/** A request in flight, whose receiver is called at most once. */
	private final class Flight {

		private final ReplyReceiver receiver;

		Flight(ReplyReceiver receiver) {
			this.receiver = receiver;
		}

		void answer(CallReply reply) {
			if (ScriptedConnection.this.flights.remove(this)) {
				this.receiver.onReply(reply);
			}
		}

		void lose() {
			if (ScriptedConnection.this.flights.remove(this)) {
				this.receiver.onFailure(new LinkException(ScriptedConnection.this.address + " was lost", true, null));
			}
		}

	}

}
