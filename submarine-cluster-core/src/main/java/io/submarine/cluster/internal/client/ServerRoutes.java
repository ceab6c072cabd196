package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.protocol.Connector;
import io.submarine.cluster.internal.protocol.LocalServer;
import org.jspecify.annotations.Nullable;

/**
 * The routes of one client, at most one for each server, and the order in which servers
 * are tried.
 * <p>
 * Idle connections are closed, except that to the server in use: thousands of idle
 * clients would be a burden to the leader. During a search they are kept, so that it
 * costs one connection per server and not one per attempt. Confined to the client's
 * thread, but for {@link #isReached}.
 */
final class ServerRoutes {

	private static final long MAX_IDLE = Duration.ofSeconds(10).toNanos();

	/** Without a leader, instances may go on naming further ones. */
	private static final int MAX_PEERS = 32;

	private final Clock clock;

	private final Connector connector;

	private final LongSupplier dataSet;

	private final @Nullable ServerRoute local;

	/** With a DNS name: some of the instances that it had last. */
	private List<ServerAddress> configured;

	private final List<ServerRoute> open = new CopyOnWriteArrayList<>();

	/** The servers of the cluster by the names that they have for each other. */
	private List<ServerAddress> peers = List.of();

	private int position;

	ServerRoutes(Connector connector, @Nullable LocalServer local, List<ServerAddress> configured, int position,
			LongSupplier dataSet, Clock clock) {
		this.clock = clock;
		this.dataSet = dataSet;
		this.connector = connector;
		this.local = (local != null) ? ServerRoute.within(local, dataSet) : null;
		// A server on a free port is listed before that port is known.
		this.configured = configured.stream()
			.map((server) -> (local != null && server.port() == 0) ? local.address() : server)
			.toList();
		this.position = position;
	}

	@Nullable ServerRoute local() {
		return this.local;
	}

	/** The route to a server, created if there is none. */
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
		if (this.local != null && this.local.isTo(server)) {
			return this.local;
		}
		for (ServerRoute route : this.open) {
			if (route.isTo(server)) {
				return route;
			}
		}
		return null;
	}

	private Stream<ServerRoute> all() {
		return Stream.concat(Stream.ofNullable(this.local), this.open.stream());
	}

	/** Whether a server has answered, and has not failed since. Thread-safe. */
	boolean isReached(ServerAddress server) {
		return all().anyMatch((route) -> route.isReached() && route.isTo(server));
	}

	/** The next server in turn. */
	ServerRoute next() {
		List<ServerAddress> servers = servers();
		this.position = (this.position + 1) % servers.size();
		return to(servers.get(this.position));
	}

	/** Adds the servers that a server names whose knowledge may be out of date. */
	void add(List<ServerAddress> named) {
		List<ServerAddress> all = Stream.concat(this.peers.stream(), named.stream()).distinct().toList();
		this.peers = all.subList(Math.max(0, all.size() - Math.max(MAX_PEERS, named.size())), all.size());
	}

	/** Replaces the configured addresses. */
	void configure(List<ServerAddress> instances) {
		this.configured = instances;
	}

	void learn(List<ServerAddress> present) {
		if (!present.isEmpty()) {
			this.peers = present;
		}
	}

	/**
	 * All servers. The configured addresses come last, because the names that servers
	 * have for each other may not be reachable from here. An address that is known to
	 * lead to a server with another name is left out.
	 */
	List<ServerAddress> servers() {
		List<ServerAddress> all = new ArrayList<>(this.peers);
		for (ServerAddress server : this.configured) {
			ServerRoute route = find(server);
			if (!all.contains((route != null) ? route.identity() : server)) {
				all.add(server);
			}
		}
		return all;
	}

	/** Closes idle connections. The next write opens that to the leader again. */
	void closeIdle(@Nullable ServerRoute used, @Nullable ServerRoute leader, long now) {
		for (ServerRoute route : this.open) {
			route.noteUse(now);
			if (route == used || route.isAsked() || now - route.lastUsed <= MAX_IDLE) {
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

	/** Closes a route: the calls in flight on it fail now. */
	void drop(ServerRoute route) {
		if (this.open.remove(route)) {
			route.close();
		}
	}

	/**
	 * The server in this process cannot be dropped: it is bypassed until it answers
	 * again.
	 */
	void dropAllBut(ServerRoute kept) {
		all().filter((route) -> route != kept).forEach((route) -> {
			route.bypass();
			drop(route);
		});
	}

	void closeAll() {
		this.open.forEach(this::drop);
	}

}
