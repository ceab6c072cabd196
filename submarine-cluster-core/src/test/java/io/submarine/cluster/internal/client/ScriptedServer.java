package io.submarine.cluster.internal.client;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.FollowerTerm;
import io.submarine.cluster.internal.protocol.KeepAliveReply;
import io.submarine.cluster.internal.protocol.LeaderClaim;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.StatusReply;
import io.submarine.cluster.internal.state.ClusterState;
import org.jspecify.annotations.Nullable;

/** A fake server that a test can stop, partition from its leader, or cause to lag. */
final class ScriptedServer {

	private final ScriptedServers servers;

	private final ServerAddress address;

	private final ExecutorService executor = Executors.newSingleThreadExecutor();

	private final Set<ScriptedStream<?>> streams = ConcurrentHashMap.newKeySet();

	final AtomicInteger statusQueries = new AtomicInteger();

	final AtomicInteger queries = new AtomicInteger();

	final AtomicInteger commands = new AtomicInteger();

	/**
	 * Counts the commands that arrived in a flow in which an earlier command had been
	 * rejected.
	 */
	final AtomicInteger inEndedFlows = new AtomicInteger();

	final AtomicInteger keepAlives = new AtomicInteger();

	private volatile boolean up = true;

	/** Whether the server reports that there is no leader. */
	volatile boolean lonely;

	/** Whether the server is no longer a voter and reports the client role. */
	volatile boolean removed;

	/** Whether the server is still catching up after startup. */
	volatile boolean starting;

	/** If set, overrides the peers that the server reports in its status. */
	volatile @Nullable List<ServerAddress> peers;

	/** If not 0, the term in which the server claims to be the leader. */
	volatile long claimedTerm;

	/** If not 0, the term that the server states as a follower. */
	volatile long votedTerm;

	/** Whether every stream fails as soon as it is opened. */
	volatile boolean refusesStreams;

	/** Whether a client has opened a scan on this server. */
	volatile boolean scanned;

	/**
	 * Whether the server includes the leader's address in rejections and in its status.
	 */
	volatile boolean hints = true;

	/** A second address of the server. */
	volatile @Nullable ServerAddress alias;

	/** Maps each session to the latest flow in which a write was rejected. */
	private final Map<Long, Long> refusedFlows = new ConcurrentHashMap<>();

	/** If set, the last state that the server has applied. */
	volatile @Nullable ClusterState behind;

	ScriptedServer(ScriptedServers servers, ServerAddress address) {
		this.servers = servers;
		this.address = address;
	}

	ServerAddress address() {
		return this.address;
	}

	boolean answersTo(ServerAddress other) {
		return other.equals(this.address) || other.equals(this.alias);
	}

	boolean isUp() {
		return this.up;
	}

	void kill() {
		this.up = false;
		this.servers.cut(this);
	}

	void revive() {
		this.up = true;
	}

	void nothing() {
		// The server deliberately does not respond.
	}

	void run(Runnable task) {
		try {
			this.executor.execute(task);
		}
		catch (RejectedExecutionException ex) {
			// The test is over.
		}
	}

	ClusterState state() {
		ClusterState old = this.behind;
		return (old != null) ? old : this.servers.state();
	}

	void follow(ScriptedStream<?> stream) {
		this.streams.add(stream);
		stateChanged();
	}

	int streams() {
		return this.streams.size();
	}

	void leave(ScriptedStream<?> stream) {
		this.streams.remove(stream);
	}

	void stateChanged() {
		run(() -> this.streams.forEach(ScriptedStream::pump));
	}

	private boolean leads() {
		return this.servers.leader() == this && !this.lonely;
	}

	private boolean leads(CallRequest request) {
		return leads() && (request.getTerm() == 0 || request.getTerm() == this.servers.term());
	}

	private String hint() {
		ScriptedServer leader = this.servers.leader();
		return (leader != null && this.hints && !this.lonely) ? leader.address().toString() : "";
	}

	CallReply answer(CallRequest request) {
		CallReply.Builder reply = CallReply.newBuilder().setId(request.getId());
		if ((this.removed || this.starting) && !request.hasStatus()) {
			return refusal(request, Fault.UNAVAILABLE);
		}
		return switch (request.getRequestCase()) {
			case COMMAND -> {
				this.commands.incrementAndGet();
				yield leads(request) ? reply.setCommand(this.servers.apply(request.getCommand())).build()
						: notLeader(reply);
			}
			case KEEP_ALIVE -> {
				this.keepAlives.incrementAndGet();
				KeepAliveReply.Builder renewed = KeepAliveReply.newBuilder();
				ClusterState present = this.servers.state();
				request.getKeepAlive()
					.getLeaseIdsList()
					.forEach((id) -> renewed.addTtlMillis(present.leaseTtlMillis(id)));
				request.getKeepAlive()
					.getHeartbeatsList()
					.forEach((beat) -> renewed.addMemberLeaseIds(StateMachineClient.holder(present, beat.getKey())));
				yield (leads() || !hint().isEmpty()) ? reply.setKeepAlive(renewed.setStatus(status())).build()
						: notLeader(reply);
			}
			case QUERY -> {
				this.queries.incrementAndGet();
				boolean local = request.getQuery().getConsistency() == Query.Consistency.LOCAL;
				if (request.getAsksFollower()) {
					reply.setClaim(claim());
				}
				yield reply.setQuery((local ? state() : this.servers.state()).query(request.getQuery())).build();
			}
			case TERM_QUERY -> reply.setFollowerTerm(FollowerTerm.newBuilder()
				.setFollower(this.address.toString())
				.setTerm((this.votedTerm > 0) ? this.votedTerm : this.servers.term())).build();
			case STATUS -> {
				this.statusQueries.incrementAndGet();
				yield reply.setStatus(status()).build();
			}
			case TOPIC_PUBLISH, REQUEST_NOT_SET -> throw new IllegalArgumentException("empty request");
		};
	}

	private LeaderClaim.Builder claim() {
		LeaderClaim.Builder claim = LeaderClaim.newBuilder().setTerm(this.servers.term());
		this.servers.addresses()
			.stream()
			.filter((other) -> !other.equals(this.address))
			.forEach((other) -> claim.addFollowers(other.toString()));
		return claim;
	}

	/**
	 * A command that waits at a leader during an election is rejected, even if that
	 * server leads again.
	 */
	CallReply deposed(CallRequest request) {
		return notLeader(CallReply.newBuilder().setId(request.getId()));
	}

	private CallReply notLeader(CallReply.Builder reply) {
		return reply.setRefusal(Refusal.newBuilder().setCode(Refusal.Code.NOT_LEADER).setLeader(hint())).build();
	}

	/**
	 * Returns whether an earlier command in the request's flow was rejected. A real
	 * leader rejects all later commands of such a flow.
	 */
	boolean hasRefusedItsFlow(CallRequest request) {
		long session = request.getCommand().getSession();
		return request.getFlow() != 0 && request.getFlow() <= this.refusedFlows.getOrDefault(session, 0L);
	}

	CallReply refusal(CallRequest request, Fault fault) {
		if (request.getFlow() != 0
				&& (fault == Fault.NO_QUORUM || fault == Fault.UNAVAILABLE || fault == Fault.QUEUE_FULL)) {
			this.refusedFlows.merge(request.getCommand().getSession(), request.getFlow(), Math::max);
		}
		Refusal.Code code = switch (fault) {
			case UNKNOWN_DONE, UNKNOWN_NOT_DONE -> Refusal.Code.OUTCOME_UNKNOWN;
			case QUEUE_FULL -> Refusal.Code.QUEUE_FULL;
			case NO_QUORUM -> Refusal.Code.NO_QUORUM;
			default -> Refusal.Code.UNAVAILABLE;
		};
		return CallReply.newBuilder()
			.setId(request.getId())
			.setRefusal(Refusal.newBuilder().setCode(code).setMessage("as the script says"))
			.build();
	}

	private StatusReply status() {
		StatusReply.Builder status = StatusReply.newBuilder()
			.setCluster("flock")
			.setSelf(this.address.toString())
			.setRole((leads() || this.claimedTerm > 0) ? "LEADER" : "FOLLOWER")
			.setStatus(this.lonely ? "READ_ONLY" : "AVAILABLE")
			.setLeader(hint())
			.setTerm((this.claimedTerm > 0) ? this.claimedTerm : this.servers.term())
			.setRevision(state().revision())
			.setStalenessMillis(leads() ? 0 : 7);
		if (this.removed) {
			status.setRole("CLIENT").setStatus("UNAVAILABLE");
		}
		else if (this.starting) {
			status.setStatus("STARTING");
		}
		Objects.requireNonNullElse(this.peers, this.servers.addresses())
			.forEach((peer) -> status.addPeers(peer.toString()));
		return status.build();
	}

	void close() {
		this.executor.shutdownNow();
	}

}
