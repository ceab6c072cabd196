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
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.StringValue;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.ClusterService;
import io.submarine.cluster.internal.protocol.CommitNotice;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.HurryNotice;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.TimeoutExtension;
import io.submarine.cluster.internal.transport.ClusterPort;
import org.jspecify.annotations.Nullable;

/**
 * Sends and receives the messages of one Raft node over a cluster port. This class is
 * thread-safe.
 * <p>
 * To set up a transport, create it before the port is started, and register JRaft's
 * processors with its {@link #server()}. Then start the port, {@link #identify} this
 * server, {@link #attach} the node's options, and start the node. The transport closes
 * its connections when the node shuts down.
 */
public final class RaftTransport implements PeerConnections {

	/**
	 * The transport of each Raft node, keyed by the identity of the node's options. JRaft
	 * uses one RPC factory for all nodes in a JVM and passes only the options when it
	 * initializes a node's client, so no other key is available.
	 */
	private static final Map<RpcOptions, RaftTransport> ATTACHED = Collections.synchronizedMap(new IdentityHashMap<>());

	private static final int REPORT_MILLIS = 1000;

	private static final int ANNOUNCE_MILLIS = 250;

	private final ClusterPort port;

	private final TimeoutExtension extension;

	private final RaftRpcServer server;

	private final Map<ServerAddress, PeerLink> links = new ConcurrentHashMap<>();

	private volatile Identity self;

	private volatile boolean closed;

	private volatile long hurriedNanos = Clock.SYSTEM.nanoTime() - FollowerPacing.HURRY_NANOS;

	private volatile Set<ServerAddress> suspended = Set.of();

	private volatile long suspendedUntilNanos;

	/**
	 * The RPC client of the Raft node, or {@code null} while the node is not running.
	 */
	private volatile @Nullable RaftRpcClient client;

	private volatile Function<ServerAddress, @Nullable PeerId> voters = PeerIds::of;

	private volatile BiConsumer<ServerAddress, Boolean> onFailure = (peer, wasUp) -> {
	};

	private volatile BooleanSupplier leading = () -> false;

	/**
	 * Creates the transport for a Raft node.
	 * @param port the node's cluster port, which must not have been started yet
	 * @param extension the extension that is added to the timeouts of requests to other
	 * servers
	 */
	public RaftTransport(ClusterPort port, TimeoutExtension extension) {
		this.port = port;
		this.extension = extension;
		this.server = new RaftRpcServer(port);
		this.self = new Identity(port.cluster(), "", true);
		serve(StringValue.class, Runnable::run, this::onPeerStopping);
		serve(HurryNotice.class, Runnable::run,
				(notice, context) -> withLink(notice.getFollower(), (link) -> link.pacing().hurry()));
		port.servePeers(this.server, this::close);
	}

	/**
	 * Returns the transport that was attached to the options of a starting Raft node.
	 * @throws IllegalStateException if the node was not created by this library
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
				"Cannot start a JRaft node or RPC server that was not created by Submarine Cluster. "
						+ "JRaft uses one transport for the whole JVM, and the Submarine Cluster transport "
						+ "supports no other Raft nodes. Run your JRaft node in a separate process, or remove "
						+ "Submarine Cluster from the class path.");
	}

	/**
	 * Returns the RPC server with which JRaft's request processors are registered. The
	 * port does not accept the requests of JRaft's command-line tool, so that tool cannot
	 * be used to reconfigure the cluster.
	 * @return JRaft's view of the cluster port, which cannot be used to start or close
	 * the port
	 */
	public RpcServer server() {
		return this.server;
	}

	/**
	 * Registers the handler for report requests from other servers. The handler works
	 * even before the Raft node has started.
	 * @param answer a function that receives the caller's report and returns this
	 * server's report
	 * @param executor the executor that runs the function
	 */
	public void serveReports(UnaryOperator<ServerReport> answer, Executor executor) {
		serve(ServerReport.class, executor, (report, context) -> context.sendResponse(answer.apply(report)));
	}

	/**
	 * Registers the handler for the keep-alive requests that other servers relay.
	 * @param service the handler, which is called on an event loop
	 */
	public void serveKeepAlives(ClusterService service) {
		serve(CallRequest.class, Runnable::run, (request, context) -> service.call(request, new ReplyReceiver() {

			@Override
			public void onReply(CallReply reply) {
				context.sendResponse(reply);
			}

			@Override
			public void onFailure(LinkException failure) {
				onReply(CallReply.newBuilder()
					.setRefusal(RequestRefusals.outcomeUnknown(String.valueOf(failure.getMessage())))
					.build());
			}

		}));
	}

	/**
	 * Sends a keep-alive request over the existing connection to another server. A
	 * separate connection would need a TLS handshake after every election, which can take
	 * a busy JVM longer than a lock is trusted.
	 * @param leader the address of the other server
	 * @param request the request, whose timeout limits the wait for the response
	 * @param receiver called exactly once, on an event loop or on the calling thread
	 */
	public void relay(ServerAddress leader, CallRequest request, ReplyReceiver receiver) {
		PeerLink link = link(leader);
		if (link == null) {
			receiver.onFailure(new LinkException("there is no connection to server " + leader, false, null));
		}
		else {
			link.relay(request, receiver);
		}
	}

	/**
	 * Registers the handler for the commit notices of other servers.
	 * @param handler the handler, which is called on an event loop
	 */
	public void serveCommitNotices(Consumer<CommitNotice> handler) {
		serve(CommitNotice.class, Runnable::run, (notice, context) -> handler.accept(notice));
	}

	/**
	 * Sends a commit notice to all connected servers. A server that misses it learns the
	 * commit index from the next heartbeat.
	 * @param notice the notice
	 */
	public void announceCommit(CommitNotice notice) {
		this.links.values().forEach((link) -> link.pacing().announce(notice));
	}

	/**
	 * Asks the leader to send changes without delay for a while, because a read or a
	 * watch on this server is waiting for them. This method is cheap enough to call for
	 * every read.
	 * @param leader supplies the address of the leader, if one is known
	 */
	public void hurry(Supplier<@Nullable ServerAddress> leader) {
		long now = Clock.SYSTEM.nanoTime();
		if (now - this.hurriedNanos >= FollowerPacing.HURRY_NANOS / 2) {
			this.hurriedNanos = now;
			ServerAddress address = leader.get();
			PeerLink link = (address != null) ? present(address) : null;
			if (link != null) {
				link.send(RaftRequestType.HURRY, HurryNotice.newBuilder().setFollower(this.self.member()).build());
			}
		}
	}

	private boolean hasMajority(LogId entry) {
		int followers = 0;
		for (PeerLink link : this.links.values()) {
			followers += link.pacing().hasAcknowledged(entry) ? 1 : 0;
		}
		return followers >= (this.links.size() + 1) / 2;
	}

	private <Q> void serve(Class<Q> type, Executor executor, BiConsumer<Q, RpcContext> handler) {
		this.server.registerProcessor(new Processor<>(type.getName(), executor, handler));
	}

	/**
	 * Sets this server's address, which is required before connecting to other servers.
	 * This method can be called before the Raft node has started.
	 * @param address the address with which this server identifies itself to its peers
	 */
	public void identify(ServerAddress address) {
		this.self = new Identity(this.port.cluster(), address.toString(), true);
		this.port.identify(address);
	}

	/**
	 * Associates this transport with the Raft node that will be started with the given
	 * options. The options are compared by identity, so the node must be started with the
	 * same object.
	 * @param options the node's options
	 * @param voters a function that returns the JRaft peer of the voter at an address, or
	 * {@code null} if there is no such voter
	 */
	public void attach(RpcOptions options, Function<ServerAddress, @Nullable PeerId> voters) {
		this.voters = voters;
		ATTACHED.put(options, this);
		if (this.closed) {
			ATTACHED.remove(options);
		}
	}

	/**
	 * Maintains connections to exactly the given servers. Connections are opened before
	 * JRaft needs them, because a vote request that must first establish a connection
	 * often fails. Connections to servers that have left the cluster are closed, which
	 * JRaft never does itself.
	 * <p>
	 * The certificates of the given servers are also accepted as server certificates,
	 * even if those servers are not in the configured server list.
	 * @param others the addresses of the other servers in the cluster
	 */
	@Override
	public void keepConnected(List<ServerAddress> others) {
		this.port.settings().security().acceptServers(others);
		this.port.otherServers(others);
		others.forEach(this::link);
		this.links.keySet().stream().filter((peer) -> !others.contains(peer)).forEach(this::disconnect);
	}

	/**
	 * Sets a callback that runs each time a connection to another server is lost or a
	 * connection attempt fails.
	 * @param task the callback, which receives the server's address and whether the
	 * connection was established. It runs on an event loop and must not block
	 */
	public void whenConnectionFails(BiConsumer<ServerAddress, Boolean> task) {
		this.onFailure = task;
	}

	/**
	 * Returns the number of other servers to which a connection is currently up. Servers
	 * that have shut down are not counted.
	 * @return the number of connected servers
	 */
	@Override
	public int connected() {
		return (int) this.links.values().stream().filter(PeerLink::isUp).count();
	}

	/**
	 * Returns the shortest time in which a majority of the servers, including this one,
	 * can respond to a round of heartbeats.
	 * @return the time in nanoseconds, or 0 if too few servers have responded to a
	 * heartbeat so far
	 */
	public long quorumRoundTripNanos() {
		return quorumRoundTripNanos(this.links.values().stream().mapToLong(PeerLink::roundTripNanos));
	}

	/**
	 * Returns by how much the latest heartbeat responses of a majority were slower than
	 * the network requires.
	 * @return the time in nanoseconds, or 0 if too few servers have responded
	 */
	public long quorumDelayNanos() {
		return quorumRoundTripNanos(this.links.values().stream().mapToLong(PeerLink::delayNanos));
	}

	long extensionMillis() {
		return TimeUnit.NANOSECONDS.toMillis(this.extension.nanos());
	}

	/**
	 * Computes the round-trip time for a majority from the round-trip times to the other
	 * servers. The value {@link Long#MAX_VALUE} represents a server that has not
	 * responded yet.
	 */
	static long quorumRoundTripNanos(LongStream toOtherServers) {
		long[] nanos = toOtherServers.sorted().toArray();
		long needed = (nanos.length > 0) ? nanos[(nanos.length - 1) / 2] : 0;
		return (needed != Long.MAX_VALUE) ? needed : 0;
	}

	/**
	 * Returns whether a server is known to be down or unreachable.
	 * @param peer the address of the server
	 * @return {@code true} if the connection is down; {@code false} otherwise, including
	 * during the first connection attempt
	 */
	@Override
	public boolean isDown(ServerAddress peer) {
		PeerLink link = this.links.get(peer);
		return link != null && link.isDown();
	}

	/**
	 * Returns whether a server is down or unreachable, as opposed to merely slow. This
	 * check is stricter than {@link #isDown}.
	 * @param peer the address of the server
	 * @return {@code true} if the last connection attempt was refused or did not reach
	 * the server's machine
	 */
	@Override
	public boolean isAbsent(ServerAddress peer) {
		PeerLink link = this.links.get(peer);
		return link != null && link.isAbsent();
	}

	/**
	 * Notifies the connected servers that this server is shutting down gracefully, so
	 * that they do not log warnings about its absence. Waits briefly for their responses.
	 */
	public void announceStop() {
		List<PeerLink> peers = List.copyOf(this.links.values());
		CountDownLatch answers = new CountDownLatch(peers.size());
		peers.forEach((link) -> link.invoke(RaftRequestType.STOPPING, StringValue.of(this.self.member()),
				(response, failure) -> answers.countDown(), Runnable::run, REPORT_MILLIS));
		try {
			var _ = answers.await(ANNOUNCE_MILLIS, TimeUnit.MILLISECONDS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	private void onPeerStopping(StringValue address, RpcContext context) {
		withLink(address.getValue(), PeerLink::onPeerStopping);
		context.sendResponse(ErrorResponse.newBuilder().setErrorCode(0).build());
	}

	private void withLink(String address, Consumer<PeerLink> action) {
		this.links.forEach((peer, link) -> {
			if (peer.toString().equals(address)) {
				action.accept(link);
			}
		});
	}

	/**
	 * Returns whether a server is unavailable because of a graceful shutdown or the
	 * restart that follows it.
	 * @param peer the address of the server
	 * @return {@code true} from the time the server calls {@link #announceStop()} until
	 * it has reconnected and has had time to finish starting
	 */
	public boolean isRestarting(ServerAddress peer) {
		PeerLink link = this.links.get(peer);
		return link != null && link.isRestarting();
	}

	/**
	 * Returns whether no attempt to connect to a server has succeeded so far.
	 * @param peer the address of the server
	 * @return {@code true} until the first connection is established
	 */
	public boolean wasNeverReached(ServerAddress peer) {
		PeerLink link = this.links.get(peer);
		return link != null && link.wasNeverUp();
	}

	/**
	 * Allows a new leader to start replicators even for voters that are down. Otherwise,
	 * JRaft would log an error for each of those voters. Such a replicator keeps
	 * retrying, just as it does if its follower goes down later.
	 * @param isLeader returns whether the local node is the leader; called while the
	 * node's lock is held
	 */
	public void replicateToAllVoters(BooleanSupplier isLeader) {
		this.leading = isLeader;
	}

	boolean isAbsentFollower(ServerAddress peer) {
		return isDown(peer) && this.leading.getAsBoolean() && this.voters.apply(peer) != null;
	}

	/**
	 * Describes the connections to other servers that are rejected because of a
	 * configuration mismatch, such as different secrets.
	 * @return one description for each affected server
	 */
	@Override
	public List<String> refusals() {
		return this.links.values().stream().map(PeerLink::refusal).filter(Objects::nonNull).sorted().toList();
	}

	/**
	 * Sends this server's report to another server and asynchronously requests that
	 * server's report.
	 * @param peer the address of the other server
	 * @param own the report of this server
	 * @param answer the callback that receives the other server's report. It is not
	 * called if the other server does not respond. If the address reaches a different
	 * server, the callback receives a report that contains only the address of the server
	 * that was reached
	 */
	public void exchange(ServerAddress peer, ServerReport own, Consumer<ServerReport> answer) {
		PeerLink link = link(peer);
		Supplier<Connection> asClient = () -> this.port.connect(ServerAddress.parse(this.self.member()), peer);
		int timeoutMillis = REPORT_MILLIS + Math.toIntExact(extensionMillis());
		String wrongServer = (link != null) ? link.wrongServer() : null;
		if (wrongServer != null) {
			answer.accept(ServerReport.newBuilder().setAddress(wrongServer).build());
		}
		else if (link != null && !link.requestReportIfRejected(own, asClient, answer, timeoutMillis)) {
			// Failures are ignored. A server whose report does not arrive is treated as
			// unresponsive.
			link.invoke(RaftRequestType.REPORT, own, (report, failure) -> {
				if (report instanceof ServerReport received) {
					answer.accept(received);
				}
			}, Runnable::run, timeoutMillis);
		}
	}

	/**
	 * Returns JRaft's replicator group, which holds the replication state of each
	 * follower while the node is the leader. It is exposed here because JRaft passes it
	 * only to the transport.
	 * @return the replicator group, or {@code null} while the node is not running
	 */
	public @Nullable ReplicatorGroup replicators() {
		RaftRpcClient present = this.client;
		return (present != null) ? present.replicators() : null;
	}

	void offerSnapshot(Endpoint peer, String uri) {
		this.server.offer(peer, uri);
	}

	/**
	 * Makes all of the Raft node's requests to the given servers fail for a limited time.
	 * Reports are still exchanged.
	 * @param peers the servers to suspend, which replace those from any earlier call
	 * @param duration how long the suspension lasts
	 */
	public void suspend(Collection<ServerAddress> peers, Duration duration) {
		this.suspendedUntilNanos = Clock.SYSTEM.nanoTime() + duration.toNanos();
		this.suspended = Set.copyOf(peers);
	}

	boolean isSuspended(ServerAddress peer) {
		return this.suspended.contains(peer) && Clock.SYSTEM.nanoTime() - this.suspendedUntilNanos < 0;
	}

	void started(RaftRpcClient newClient) {
		this.client = newClient;
	}

	/**
	 * Called when the Raft node has shut down. Also closes the connections to the other
	 * servers, because a stopped node sends no more requests.
	 */
	void stopped(RaftRpcClient oldClient) {
		if (this.client == oldClient) {
			this.client = null;
			this.links.keySet().forEach(this::disconnect);
		}
	}

	@Nullable PeerLink present(ServerAddress peer) {
		return this.links.get(peer);
	}

	/**
	 * Returns the connection to a peer, opening it if necessary. Returns {@code null} if
	 * the port is closed.
	 */
	@Nullable PeerLink link(ServerAddress peer) {
		PeerLink link = this.links.get(peer);
		if (link == null && !this.closed) {
			link = open(peer);
		}
		return this.closed ? null : link;
	}

	/**
	 * Opens a connection under the monitor, for which {@link #close} waits. Otherwise, a
	 * connection could outlive its event loop.
	 */
	private synchronized @Nullable PeerLink open(ServerAddress peer) {
		return this.closed ? null
				: this.links.computeIfAbsent(peer,
						(key) -> new PeerLink(key, this.port.nextLoop(), this.port.settings(), this.self,
								() -> connected(key), (wasUp) -> this.onFailure.accept(key, wasUp), this::hasMajority));
	}

	void disconnect(ServerAddress peer) {
		PeerLink link = this.links.remove(peer);
		if (link != null) {
			link.close();
		}
	}

	/**
	 * Called when a connection to a peer has been established. Prompts JRaft to start a
	 * replicator for that peer if the replicator is missing.
	 */
	private void connected(ServerAddress peer) {
		ReplicatorGroup group = replicators();
		PeerId voter = this.voters.apply(peer);
		if (group != null && voter != null) {
			RaftCallbacks.runShared(() -> group.checkReplicator(voter, true));
		}
	}

	private void close() {
		synchronized (this) {
			this.closed = true;
		}
		ATTACHED.values().removeIf((transport) -> transport == this);
		this.links.keySet().forEach(this::disconnect);
	}

	/** Handles a request that is not part of JRaft. */
	private record Processor<Q>(String interest, Executor executor,
			BiConsumer<Q, RpcContext> handler) implements RpcProcessor<Q> {

		@Override
		public void handleRequest(RpcContext context, Q request) {
			this.handler.accept(request, context);
		}

	}

}
