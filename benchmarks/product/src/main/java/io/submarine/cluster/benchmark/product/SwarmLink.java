package io.submarine.cluster.benchmark.product;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.Connector;
import io.submarine.cluster.internal.protocol.ReplyReceiver;

/**
 * A connection that some members share. If the server fails, it connects to the next one,
 * like a client.
 */
final class SwarmLink {

	private final List<ServerAddress> servers;

	private final Connector connector;

	private final AtomicLong lastId = new AtomicLong();

	private int server;

	private Connection connection;

	SwarmLink(List<ServerAddress> servers, int server, Connector connector) {
		this.servers = servers;
		this.connector = connector;
		this.server = server;
		this.connection = connector.connect(servers.get(server));
	}

	/** The present connection. */
	synchronized Connection present() {
		return this.connection;
	}

	void call(Connection on, CallRequest.Builder request, ReplyReceiver receiver) {
		on.call(request.setId(this.lastId.incrementAndGet()).build(), receiver);
	}

	synchronized void lost(Connection failed) {
		if (failed.equals(this.connection)) {
			this.server = (this.server + 1) % this.servers.size();
			this.connection = this.connector.connect(this.servers.get(this.server));
			failed.close();
		}
	}

}
