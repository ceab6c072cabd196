package io.submarine.cluster.benchmark.product;

import java.util.concurrent.atomic.AtomicLong;

import io.submarine.cluster.benchmark.CommandLoop;
import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.internal.stats.ServerObserver;

/** Counts the heartbeats that a leader receives, from the first request on. */
final class HeartbeatCounter implements CommandLoop.Command, ServerObserver {

	private final MonitoredServer server;

	private final AtomicLong messages = new AtomicLong();

	private final AtomicLong heartbeats = new AtomicLong();

	HeartbeatCounter(MonitoredServer server) {
		this.server = server;
	}

	@Override
	public Message carryOut(Message request) {
		this.server.observe(this);
		return Message.of("done").with("messages", this.messages.get()).with("heartbeats", this.heartbeats.get());
	}

	@Override
	public void receivedHeartbeats(int count) {
		this.messages.incrementAndGet();
		this.heartbeats.addAndGet(count);
	}

}
