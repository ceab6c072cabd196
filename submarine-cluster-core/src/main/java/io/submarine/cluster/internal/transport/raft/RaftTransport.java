package io.submarine.cluster.internal.transport.raft;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.transport.ClusterPort;
import org.jspecify.annotations.Nullable;

/**
 * Sends and receives the messages of one Raft node over a cluster port. Thread-safe.
 * <p>
 * Life cycle: create it before the port starts, register JRaft's processors at its
 * {@link #server()}, start the port, {@link #identify} this server, {@link #attach} the
 * node's options, start the node. It ends with the node.
 */
public final class RaftTransport {

	/**
	 * JRaft has one transport for all nodes of a JVM. When it creates the client of a
	 * node, it passes the node's options only, so they are the key.
	 */
	private static final Map<RpcOptions, RaftTransport> ATTACHED = Collections.synchronizedMap(new IdentityHashMap<>());

	private static final int REPORT_MILLIS = 1000;

	private static final int ANNOUNCE_MILLIS = 250;

	private final ClusterPort port;

	private final GrpcRaftServer server;

	private final Map<ServerAddress, PeerLink> links = new ConcurrentHashMap<>();

	private volatile Identity self;

	private volatile boolean closed;

	private volatile Set<ServerAddress> suspended = Set.of();

	private volatile long suspendedUntilNanos;

	/** {@code null} while the node does not run. */
	private volatile @Nullable GrpcRaftClient client;

	private volatile Function<ServerAddress, @Nullable PeerId> voters = PeerIds::of;

	private volatile Map<Integer, ServerAddress> instances = Map.of();

	private volatile Consumer<ServerAddress> onConnected = (peer) -> {
	};

	private volatile BooleanSupplier leading = () -> false;

	private volatile Runnable afterResponseToEntries = () -> {
	};

	/**
	 * Creates the transport of a node.
	 * @param port the node's cluster port, not started yet
	 */
	public RaftTransport(ClusterPort port) {
		this.port = port;
		this.server = new GrpcRaftServer(port);
		this.self = new Identity(port.cluster(), "", true);
		serve(StringValue.class, this::peerStops, Runnable::run);
		port.servePeers(this.server.definition(), this::close);
	}

	/**
	 * Returns the transport of a node that starts.
	 * @throws IllegalStateException if the node does not belong to this library
	 */
	static RaftTransport of(RpcOptions options) {
		RaftTransport transport = ATTACHED.get(options);
		if (transport == null) {
			throw foreignNode();
		}
		return transport;
	}

	static IllegalStateException foreignNode() {
		return new IllegalStateException(
				"JRaft uses the transport of Submarine Cluster in this JVM, which supports no other"
						+ " Raft nodes: run your node in another process, or without Submarine Cluster on the class path");
	}

	/**
	 * Returns the server that JRaft's processors are registered at. The port does not
	 * accept the requests of JRaft's command line tool, so the cluster cannot be changed
	 * from outside.
	 * @return JRaft's view of the port, which cannot start or close it
	 */
	public RpcServer server() {
		return this.server;
	}

	/**
	 * Answers other servers that ask for this server's report, also before the node
	 * starts.
	 * @param answer makes this server's report from that of the caller
	 * @param executor runs it
	 */
	public void serveReports(UnaryOperator<ServerReport> answer, Executor executor) {
		serve(ServerReport.class, answer::apply, executor);
	}

	private <Q> void serve(Class<Q> type, Function<Q, Message> answer, Executor executor) {
		this.server.registerProcessor(new RpcProcessor<Q>() {

			@Override
			public void handleRequest(RpcContext context, Q request) {
				context.sendResponse(answer.apply(request));
			}

			@Override
			public String interest() {
				return type.getName();
			}

			@Override
			public Executor executor() {
				return executor;
			}

		});
	}

	/**
	 * Opens the way to other servers, which is possible before the node starts.
	 * @param address the address of this server, sent to its peers
	 */
	public void identify(ServerAddress address) {
		this.self = new Identity(this.port.cluster(), address.toString(), true);
		this.port.identify(address);
	}

	/**
	 * Assigns this transport to the node that will be started with these options. The
	 * node must be started with the same object.
	 * @param options the node's options
	 * @param voters finds JRaft's name for the voter at an address, if there is one
	 */
	public void attach(RpcOptions options, Function<ServerAddress, @Nullable PeerId> voters) {
		this.voters = voters;
		ATTACHED.put(options, this);
		if (this.closed) {
			ATTACHED.remove(options);
		}
	}

	/**
	 * Connects to peers before JRaft needs them, because a vote that first has to connect
	 * is often lost. Closes the connections to servers that have left, which JRaft never
	 * does. The certificates of these servers are accepted, even if they are not listed.
	 * @param others the other servers of the cluster
	 */
	public void keepConnected(Collection<ServerAddress> others) {
		this.port.settings().security().acceptServers(others);
		this.port.otherServers(others);
		others.forEach(this::link);
		this.links.keySet().stream().filter((peer) -> !others.contains(peer)).forEach(this::disconnect);
	}

	/**
	 * Sets where the messages for each instance go. JRaft's replicators keep trying, so
	 * they continue at a new address by themselves.
	 * @param addresses by the ids of the instances; replace the earlier ones
	 */
	public void locate(Map<Integer, ServerAddress> addresses) {
		this.instances = addresses;
	}

	/**
	 * Returns where the instances are.
	 * @return their addresses by their ids; empty with a fixed server list
	 */
	public Map<Integer, ServerAddress> instances() {
		return this.instances;
	}

	/**
	 * Sets what runs each time that a connection to another server is up.
	 * @param task must not block, because it runs on an event loop
	 */
	public void whenConnected(Consumer<ServerAddress> task) {
		this.onConnected = task;
	}

	/**
	 * Returns how many other servers are connected. A server that has stopped is not.
	 * @return the number
	 */
	public int connected() {
		return (int) this.links.values().stream().filter(PeerLink::isUp).count();
	}

	/**
	 * Returns the shortest time in which a majority, with this server, can answer
	 * heartbeats.
	 * @return nanoseconds; 0 if too few servers have answered one
	 */
	public long quorumRoundTripNanos() {
		return quorumRoundTripNanos(this.links.values().stream().mapToLong(PeerLink::roundTripNanos));
	}

	/** A server that has not answered yet has {@link Long#MAX_VALUE}. */
	static long quorumRoundTripNanos(LongStream toOtherServers) {
		long[] nanos = toOtherServers.sorted().toArray();
		long needed = (nanos.length > 0) ? nanos[(nanos.length - 1) / 2] : 0;
		return (needed != Long.MAX_VALUE) ? needed : 0;
	}

	/**
	 * Returns whether a server is known to be down or out of reach.
	 * @param peer the server
	 * @return false also during the first attempt to connect
	 */
	public boolean isDown(ServerAddress peer) {
		PeerLink link = this.links.get(peer);
		return (link != null) ? link.isDown() : !PeerIds.isKnown(peer);
	}

	/**
	 * Returns whether a server is down or out of reach, and not just slow.
	 * @param peer the server
	 * @return true if the last attempt to connect was refused, or did not reach its
	 * machine
	 */
	public boolean isAbsent(ServerAddress peer) {
		PeerLink link = this.links.get(peer);
		return link != null && link.isAbsent();
	}

	/**
	 * Tells the connected servers that this one is stopping in order, so that they do not
	 * warn of its absence. Waits a moment for their answers.
	 */
	public void announceStop() {
		List<PeerLink> peers = List.copyOf(this.links.values());
		CountDownLatch answers = new CountDownLatch(peers.size());
		peers.forEach((link) -> link.invoke(RaftRequestType.STOPPING, StringValue.of(this.self.member()),
				(response, failure) -> answers.countDown(), Runnable::run, REPORT_MILLIS));
		try {
			var unused = answers.await(ANNOUNCE_MILLIS, TimeUnit.MILLISECONDS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	private Message peerStops(StringValue address) {
		this.links.forEach((peer, link) -> {
			if (peer.toString().equals(address.getValue())) {
				link.peerStops();
			}
		});
		return ErrorResponse.newBuilder().setErrorCode(0).build();
	}

	/**
	 * Returns whether a server is away because of an orderly stop.
	 * @param peer the server
	 * @return true from its {@link #announceStop()} until it has had time to start again
	 */
	public boolean isRestarting(ServerAddress peer) {
		PeerLink link = this.links.get(peer);
		return link != null && link.isRestarting();
	}

	/**
	 * Lets a new leader start its replicators for voters that are down, too. JRaft would
	 * log an error for each. Such a replicator keeps trying, like one whose follower
	 * stops later.
	 * @param leads whether the node leads; called under the node's lock
	 */
	public void replicateToAllVoters(BooleanSupplier leads) {
		this.leading = leads;
	}

	boolean isAbsentFollower(ServerAddress peer) {
		return isDown(peer) && this.leading.getAsBoolean() && this.voters.apply(peer) != null;
	}

	/**
	 * Returns why other servers and this one reject each other, such as for another
	 * secret.
	 * @return one text for each such server
	 */
	public List<String> refusals() {
		return this.links.values().stream().map(PeerLink::refusal).filter(Objects::nonNull).sorted().toList();
	}

	/**
	 * Asks another server for its report.
	 * @param peer the server
	 * @param own the report of this server
	 * @param answer receives the report of the other server, if it sends one; if the
	 * address leads to a third server, a report with nothing but the address of that one
	 */
	public void exchange(ServerAddress peer, ServerReport own, Consumer<ServerReport> answer) {
		PeerLink link = link(peer);
		Supplier<Connection> asClient = () -> this.port.connect(ServerAddress.parse(this.self.member()), peer);
		String wrongServer = (link != null) ? link.wrongServer() : null;
		if (wrongServer != null) {
			answer.accept(ServerReport.newBuilder().setAddress(wrongServer).build());
		}
		else if (link != null && !link.askIfRejected(own, asClient, answer, REPORT_MILLIS)) {
			// Without a report, the server counts as one that does not answer.
			link.invoke(RaftRequestType.REPORT, own, (report, failure) -> {
				if (report instanceof ServerReport received) {
					answer.accept(received);
				}
			}, Runnable::run, REPORT_MILLIS);
		}
	}

	/**
	 * Returns JRaft's state of each peer that the node, as leader, replicates its log to.
	 * JRaft gives it to its transport only.
	 * @return {@code null} while the node does not run
	 */
	public @Nullable ReplicatorGroup replicators() {
		GrpcRaftClient present = this.client;
		return (present != null) ? present.replicators() : null;
	}

	/**
	 * Sets what runs each time that JRaft has handled a follower's response to entries.
	 * @param task must not block, because it may run on an event loop
	 */
	public void afterResponseToEntries(Runnable task) {
		this.afterResponseToEntries = task;
	}

	void offerSnapshot(Endpoint peer, String uri) {
		this.server.offer(peer, uri);
	}

	/**
	 * Fails the node's requests to some servers for a while. Reports still pass.
	 * @param peers replace those of an earlier call
	 * @param duration for how long
	 */
	public void suspend(Collection<ServerAddress> peers, Duration duration) {
		this.suspendedUntilNanos = Clock.SYSTEM.nanoTime() + duration.toNanos();
		this.suspended = Set.copyOf(peers);
	}

	boolean isSuspended(ServerAddress peer) {
		return this.suspended.contains(peer) && Clock.SYSTEM.nanoTime() - this.suspendedUntilNanos < 0;
	}

	void handledResponseToEntries() {
		this.afterResponseToEntries.run();
	}

	void started(GrpcRaftClient newClient) {
		this.client = newClient;
	}

	/** Closes the connections too: a stopped node sends nothing. */
	void stopped(GrpcRaftClient oldClient) {
		if (this.client == oldClient) {
			this.client = null;
			this.links.keySet().forEach(this::disconnect);
		}
	}

	@Nullable PeerLink present(ServerAddress peer) {
		return this.links.get(peer);
	}

	/**
	 * Returns the link to a peer, and opens it if needed; {@code null} if the port is
	 * closed.
	 */
	@Nullable PeerLink link(ServerAddress peer) {
		PeerLink link = this.links.get(peer);
		if (link == null && !this.closed && PeerIds.isKnown(peer)) {
			link = this.links.computeIfAbsent(peer, (key) -> new PeerLink(key, this.port.nextLoop(),
					this.port.settings(), this.self, () -> connected(key)));
		}
		// Read again: the port may have closed while the link was opened.
		if (this.closed) {
			disconnect(peer);
			return null;
		}
		return link;
	}

	void disconnect(ServerAddress peer) {
		PeerLink link = this.links.remove(peer);
		if (link != null) {
			link.close();
		}
	}

	/** Lets JRaft continue with a peer that was not connected. */
	private void connected(ServerAddress peer) {
		this.onConnected.accept(peer);
		ReplicatorGroup group = replicators();
		PeerId voter = this.voters.apply(peer);
		if (group != null && voter != null) {
			RaftCallbacks.runShared(() -> group.checkReplicator(voter, true));
		}
	}

	private void close() {
		this.closed = true;
		ATTACHED.values().removeIf((transport) -> transport == this);
		this.links.keySet().forEach(this::disconnect);
	}

}
