package io.submarine.cluster.internal.transport.raft;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.error.ConnectionFailureException;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.support.concurrent.TimeoutExtension;
import org.jspecify.annotations.Nullable;

/**
 * The JRaft {@link RpcClient} that sends the requests of a Raft node to the other nodes.
 * JRaft creates one client for each node and shuts it down together with the node.
 */
final class RaftRpcClient implements RpcClient {

	/**
	 * The transport of the Raft node, or {@code null} while the node is not running.
	 */
	private volatile @Nullable RaftTransport transport;

	private volatile @Nullable ReplicatorGroup replicators;

	/** Avoids validating and normalizing the address again for every request. */
	private final Map<Endpoint, ServerAddress> addresses = new ConcurrentHashMap<>();

	/**
	 * The election timeout, which is used as the minimum timeout for vote requests and
	 * heartbeats. JRaft itself waits only half the election timeout for a heartbeat
	 * response, and uses a shorter timeout for votes while the leader is known to be
	 * down. Those timeouts can be too short for a peer with a slow disk, CPU or network.
	 */
	private volatile long electionTimeoutMillis;

	@Override
	public boolean init(RpcOptions options) {
		this.electionTimeoutMillis = (options instanceof NodeOptions node) ? node.getElectionTimeoutMs() : 0;
		RaftTransport found = RaftTransport.of(options);
		this.transport = found;
		found.started(this);
		return true;
	}

	@Override
	public void shutdown() {
		RaftTransport present = this.transport;
		this.transport = null;
		if (present != null) {
			present.stopped(this);
		}
	}

	@Override
	public boolean checkConnection(Endpoint endpoint) {
		RaftTransport present = this.transport;
		return checkConnection(endpoint, false) || (present != null && present.isAbsentFollower(address(endpoint)));
	}

	@Override
	public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
		RaftTransport present = this.transport;
		if (present == null) {
			return false;
		}
		ServerAddress peer = address(endpoint);
		PeerLink link = createIfAbsent ? present.link(peer) : present.present(peer);
		return link != null && link.isUp();
	}

	@Override
	public void closeConnection(Endpoint endpoint) {
		RaftTransport present = this.transport;
		if (present != null) {
			present.disconnect(address(endpoint));
		}
	}

	@Override
	public void registerConnectEventListener(ReplicatorGroup replicatorGroup) {
		this.replicators = replicatorGroup;
	}

	/**
	 * Returns JRaft's replicator group, which holds the replication state of each
	 * follower while the node is the leader.
	 */
	@Nullable ReplicatorGroup replicators() {
		return this.replicators;
	}

	/**
	 * Sends a request and waits for the response. JRaft uses this method to connect to a
	 * peer, and holds the node's lock during the call.
	 */
	@Override
	public Object invokeSync(Endpoint endpoint, Object request, @Nullable InvokeContext context, long timeoutMillis)
			throws InterruptedException, RemotingException {
		CompletableFuture<Object> response = new CompletableFuture<>();
		link(endpoint).awaitFirstAttempt();
		invoke(endpoint, request, (result, failure) -> {
			if (failure != null) {
				response.completeExceptionally(failure);
			}
			else {
				response.complete(result);
			}
		}, Runnable::run, timeoutMillis);
		try {
			return response.get(timeoutMillis, TimeUnit.MILLISECONDS);
		}
		catch (TimeoutException ex) {
			throw new InvokeTimeoutException(
					"Server %s did not respond within %s ms".formatted(endpoint, timeoutMillis), ex);
		}
		catch (ExecutionException ex) {
			throw (ex.getCause() instanceof RemotingException failure) ? failure : new RemotingException(ex.getCause());
		}
	}

	@Override
	public void invokeAsync(Endpoint endpoint, Object request, @Nullable InvokeContext context, InvokeCallback callback,
			long timeoutMillis) throws RemotingException {
		Executor executor = callback.executor();
		invoke(endpoint, request, callback, (executor != null) ? executor : RaftCallbacks.SHARED,
				extendedMillis(request, timeoutMillis));
	}

	/**
	 * Returns the timeout to use instead of the one that JRaft has chosen. A vote always
	 * gets the maximum extension, because an idle candidate cannot know how busy the
	 * voters are, and a pending vote does not delay the next attempt.
	 */
	private long extendedMillis(Object request, long timeoutMillis) {
		long atLeastElection = Math.max(timeoutMillis, this.electionTimeoutMillis);
		if (request instanceof RequestVoteRequest vote) {
			return atLeastElection + TimeUnit.NANOSECONDS
				.toMillis(vote.getPreVote() ? TimeoutExtension.MAX_NANOS : TimeoutExtension.MAX_ELECTION_NANOS);
		}
		RaftTransport present = this.transport;
		return ((RaftRequestType.of(request) == RaftRequestType.HEARTBEAT) ? atLeastElection : timeoutMillis)
				+ ((present != null) ? present.extensionMillis() : 0);
	}

	private void invoke(Endpoint endpoint, Object request, InvokeCallback callback, Executor executor,
			long timeoutMillis) throws RemotingException {
		RaftRequestType type = RaftRequestType.of(request);
		if (type == null) {
			throw new RemotingException("Requests of type " + request.getClass().getSimpleName()
					+ " are not supported by the cluster port");
		}
		RaftTransport present = this.transport;
		if (present != null && request instanceof InstallSnapshotRequest snapshot) {
			present.offerSnapshot(endpoint, snapshot.getUri());
		}
		link(endpoint).invoke(type, (Message) request, callback, executor, timeoutMillis);
	}

	private ServerAddress address(Endpoint endpoint) {
		return this.addresses.computeIfAbsent(endpoint, PeerIds::address);
	}

	private PeerLink link(Endpoint endpoint) throws ConnectionFailureException {
		ServerAddress peer = address(endpoint);
		RaftTransport present = this.transport;
		if (present != null && present.isSuspended(peer)) {
			throw new ConnectionFailureException(
					"Raft requests to %s are suspended to cancel the server's catch-up with the leader"
						.formatted(peer));
		}
		PeerLink link = (present != null) ? present.link(peer) : null;
		if (link == null) {
			throw new ConnectionFailureException(
					"Cannot send a Raft request to %s because the local Raft node is not running".formatted(peer));
		}
		return link;
	}

}
