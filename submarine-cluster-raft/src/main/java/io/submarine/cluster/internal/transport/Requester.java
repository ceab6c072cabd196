package io.submarine.cluster.internal.transport;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.transport.frame.DisconnectException;
import io.submarine.cluster.internal.transport.frame.Frame;
import io.submarine.cluster.internal.transport.frame.FrameSocket;

/**
 * The calling side of one socket, which matches received frames with the {@link Exchange
 * exchanges} of this instance. An exchange never moves to another socket, so a request
 * cannot overtake an earlier one that was lost. All methods run on the event loop.
 */
final class Requester {

	private final ServerAddress server;

	private final ScheduledExecutorService loop;

	private final Map<Long, Exchange> exchanges = new LinkedHashMap<>();

	/** The frames that wait for the socket. */
	private final List<FrameSocket.Source> early = new ArrayList<>();

	private @Nullable FrameSocket socket;

	private long lastId = Frame.NO_ID;

	/** The number of open streams, which the streams maintain. */
	int streams;

	Requester(ServerAddress server, ScheduledExecutorService loop) {
		this.server = server;
		this.loop = loop;
	}

	ServerAddress server() {
		return this.server;
	}

	ScheduledExecutorService loop() {
		return this.loop;
	}

	void attach(FrameSocket established) {
		this.socket = established;
		this.early.forEach(established::send);
		this.early.clear();
	}

	void start(Exchange exchange) {
		this.exchanges.put(++this.lastId, exchange);
		exchange.start(this, this.lastId);
	}

	void send(FrameSocket.Source source) {
		if (this.socket != null) {
			this.socket.send(source);
		}
		else {
			this.early.add(source);
		}
	}

	/** Stops passing frames to an exchange, and returns whether it still received any. */
	boolean remove(long id) {
		return this.exchanges.remove(id) != null;
	}

	/** Frames can still arrive after a timeout or a cancellation, and are ignored. */
	void onFrame(Frame frame) throws DisconnectException {
		Exchange exchange = this.exchanges.get(frame.id());
		if (exchange != null) {
			exchange.onFrame(frame);
		}
	}

	/** Fails all exchanges in the order in which they were started. */
	void failAll(LinkFailure failure) {
		List<Exchange> failed = List.copyOf(this.exchanges.values());
		this.exchanges.clear();
		this.early.clear();
		this.streams = 0;
		failed.forEach((exchange) -> exchange.fail(failure));
	}

}
