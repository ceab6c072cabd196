package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Connector;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Manages a client's routes, at most one per server, and the order in which servers are
 * tried.
 * <p>
 * Idle connections are closed, except for the connection to the read server, because
 * connections from thousands of idle clients would burden the leader. Connections stay
 * open during a search, so that the search needs one connection per server instead of one
 * per attempt.
 * <p>
 * Must be used only on the client thread, except for {@link #isReached}.
 */
final class ServerRoutes {

	private static final long MAX_IDLE = Duration.ofSeconds(10).toNanos();

	/**
	 * The maximum number of server addresses collected from status responses. While there
	 * is no leader, instances may keep reporting new addresses, and the list would
	 * otherwise grow without bound.
	 */
	private static final int MAX_PEERS = 32;

	private final Clock clock;

	private final Connector connector;

	private final LongSupplier dataSet;

	private final @Nullable ServerRoute local;

	private final List<ServerAddress> configured;

	private final List<ServerRoute> open = new CopyOnWriteArrayList<>();

	/**
	 * The server addresses learned from status responses. These are the addresses that
	 * the servers use to reach each other.
	 */
	private List<ServerAddress> peers = List.of();

	private int position;

	ServerRoutes(Connector connector, @Nullable LocalServer local, List<ServerAddress> configured, int position,
			LongSupplier dataSet, Clock clock) {
		this.clock = clock;
		this.dataSet = dataSet;
		this.connector = connector;
		this.local = (local != null) ? ServerRoute.within(local, dataSet) : null;
		// A local server that binds to a random free port is configured with port 0, so
		// substitute its actual address.
		this.configured = configured.stream()
			.map((server) -> (local != null && server.port() == 0) ? local.address() : server)
			.toList();
		this.position = position;
	}

	@Nullable ServerRoute local() {
		return this.local;
	}

	/**
	 * Returns the route to the given server, creating the route if necessary.
	 */
	ServerRoute to(ServerAddress server) {
		ServerRoute found = find(server);
		if (found == null) {
			found = ServerRoute.over(this.connector, server, this.dataSet);
			this.open.add(found);
		}
		found.lastUsed = this.clock.nanoTime();
		return found;
	}

	private @Nullable ServerRoute find(ServerAddress server) {
		return all().filter((route) -> route.isTo(server)).findFirst().orElse(null);
	}

	private Stream<ServerRoute> all() {
		return Stream.concat(Stream.ofNullable(this.local), this.open.stream());
	}

	/**
	 * Returns whether the given server has responded to a status request and has not
	 * failed since. This method is thread-safe.
	 */
	boolean isReached(ServerAddress server) {
		return all().anyMatch((route) -> route.reached && route.isTo(server));
	}

	/**
	 * Returns the route to the next server in round-robin order.
	 */
	ServerRoute next() {
		List<ServerAddress> servers = servers();
		this.position = (this.position + 1) % servers.size();
		return to(servers.get(this.position));
	}

	/**
	 * Adds the addresses reported by a server whose information may be outdated. Known
	 * addresses are kept, up to a maximum, because they may be more recent.
	 */
	void add(List<ServerAddress> named) {
		List<ServerAddress> all = Stream.concat(this.peers.stream(), named.stream()).distinct().toList();
		this.peers = all.subList(Math.max(0, all.size() - Math.max(MAX_PEERS, named.size())), all.size());
	}

	void learn(List<ServerAddress> present) {
		if (!present.isEmpty()) {
			this.peers = present;
		}
	}

	/**
	 * Returns the addresses of all known servers: first the addresses that the servers
	 * have reported, then the configured addresses. The configured addresses are included
	 * as a fallback, because the addresses that servers use among themselves may not be
	 * reachable from this instance. A configured address is omitted if it is known to be
	 * an alias of a server that is already in the list.
	 */
	List<ServerAddress> servers() {
		List<ServerAddress> all = new ArrayList<>(this.peers);
		for (ServerAddress server : this.configured) {
			ServerRoute route = find(server);
			if (!all.contains((route != null) ? route.identity : server)) {
				all.add(server);
			}
		}
		return all;
	}

	/**
	 * Closes idle connections, except for the connection to the read server. The route to
	 * the leader is kept, and the next write reopens its connection.
	 */
	void closeIdle(@Nullable ServerRoute used, @Nullable ServerRoute leader, long now) {
		for (ServerRoute route : this.open) {
			route.noteUse(now);
			if (route == used || route.asked || now - route.lastUsed <= MAX_IDLE) {
				continue;
			}
			if (route == leader) {
				route.disconnect();
			}
			else {
				drop(route);
			}
		}
	}

	/**
	 * Closes and removes a route. Calls in flight on that route fail immediately.
	 */
	void drop(ServerRoute route) {
		if (this.open.remove(route)) {
			route.close();
		}
	}

	/**
	 * Drops all routes except the given one. The route to the local server cannot be
	 * dropped, so that server is bypassed until its next status response.
	 */
	void dropAllBut(ServerRoute kept) {
		all().filter((route) -> route != kept).forEach((route) -> {
			route.serves = false;
			drop(route);
		});
	}

	void closeAll() {
		this.open.forEach(this::drop);
	}

}
