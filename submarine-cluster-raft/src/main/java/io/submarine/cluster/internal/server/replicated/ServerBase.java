package io.submarine.cluster.internal.server.replicated;

import java.util.Deque;
import java.util.List;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ClusterService;
import io.submarine.cluster.internal.server.lifecycle.ServerFailure;
import io.submarine.cluster.internal.server.liveness.Liveness;
import io.submarine.cluster.internal.server.raft.RaftEnvironment;
import io.submarine.cluster.internal.server.storage.DataDirectory;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.support.concurrent.Ticker;
import io.submarine.cluster.internal.transport.ClusterPort;
import io.submarine.cluster.internal.transport.raft.RaftTransport;

/**
 * The threads, the cluster port and the data directory of one {@link ServerRuntime}, on
 * which all its components build.
 *
 * @param address the server's address, with the port that is actually open
 */
record ServerBase(ServerContext context, ServerFailure failure, Threads threads, Ticker ticker, ClusterPort port,
		RaftTransport raft, DataDirectory directory, ServerAddress address) {

	/**
	 * Locks the data directory and opens the port.
	 * @param calls handles the requests of remote clients
	 * @param open receives the actions that close the opened resources, in the order in
	 * which they must run
	 */
	static ServerBase open(ServerContext context, ClusterService calls, ServerAddress bind, Deque<Runnable> open) {
		ServerSettings settings = context.settings();
		ServerFailure failure = new ServerFailure();
		Threads threads = Threads.create(settings.cluster() + "@" + settings.self(), failure::report);
		open.push(threads::close);
		Ticker ticker = new Ticker(threads.timer(), Liveness.TICK_NANOS, Liveness.IDLE_TICK_NANOS);

		ClusterPort port = new ClusterPort(settings.cluster(), bind, context.transport());
		open.push(port::close);
		RaftTransport raft = new RaftTransport(port, ticker.timeoutExtension());
		RaftEnvironment.registerProcessors(raft.server(), threads.raft(), threads.entries());
		port.serve(calls);
		raft.serveKeepAlives(calls);

		// Lock the directory before opening the port. The address may have been read from
		// the directory, so a directory that is in use would be reported as a busy port.
		DataDirectory directory = DataDirectory.open(settings.dataDirectory(), settings.minFreeDisk());
		open.addLast(directory::close);
		ServerAddress address = listen(port, settings, failure);
		raft.identify(address);
		return new ServerBase(context, failure, threads, ticker, port, raft, directory, address);
	}

	private static ServerAddress listen(ClusterPort port, ServerSettings settings, ServerFailure failure) {
		try {
			if (settings.self().port() == 0) {
				// Only a single instance uses a free port, to which usually nothing
				// connects.
				ServerAddress bound = port.startOnDemand((cause) -> failure
					.report("the cluster port could not accept its first connection", cause, false));
				return new ServerAddress(settings.self().host(), bound.port());
			}
			// Set the addresses before opening the port, so that they are known when the
			// first call arrives.
			port.identify(settings.self());
			port.otherServers(settings.peers());
			port.start();
			return settings.self();
		}
		catch (IllegalStateException ex) {
			throw new ServerStartException(ServerStartException.Problem.PORT_UNAVAILABLE,
					String.valueOf(ex.getMessage()), ex);
		}
	}

	ServerSettings settings() {
		return this.context.settings();
	}

	boolean hasFreePort() {
		return settings().self().port() == 0;
	}

	/** Returns the server list in an order on which all servers agree. */
	List<ServerAddress> listed() {
		return settings().peers().stream().sorted().toList();
	}

}
