package io.submarine.cluster.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Loop;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.KeepAliveReply;
import io.submarine.cluster.internal.protocol.LeaseExpire;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.StatusReply;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import org.jspecify.annotations.Nullable;

/**
 * Three servers around the real state machine. A command is committed when the leader
 * takes it, and followers apply it later. The rest follows what the package
 * {@code internal.protocol} says of servers.
 */
final class SimulatedCluster {

	/** The entries or members that fit into one answer. */
	static final int PAGE = 3;

	static final String NAME = "flock";

	/** So short that a reader which is away for a moment finds a gap. */
	private static final Limits LIMITS = DefaultLimits.limits().toBuilder().setFeedMaxItems(12).build();

	private static final Duration EXPIRY_PERIOD = Duration.ofMillis(250);

	/** So high that terms can go back, and none is used twice for the same data. */
	private static final long FIRST_TERM = 1_000_000;

	final List<Server> servers = IntStream.range(0, 3).mapToObj(Server::new).toList();

	private final Loop loop;

	private final RandomGenerator random;

	private final Observer observer;

	/** When each lease was last renewed, or first seen, by the present leader. */
	private final Map<Long, Long> renewed = new HashMap<>();

	private final List<Long> replaced = new ArrayList<>();

	private ClusterState committed;

	private @Nullable Server leader;

	private long termsFrom = FIRST_TERM;

	private long term = FIRST_TERM;

	private int elections;

	/** Whether the leader takes commands that it can no longer commit. */
	private boolean doomed;

	/** The share of commands that the leader refuses. */
	double refusals;

	SimulatedCluster(Loop loop, RandomGenerator random, Observer observer) {
		this.loop = loop;
		this.random = random;
		this.observer = observer;
		this.committed = bootstrap();
		install();
		elect(Duration.ZERO);
		expireLeases();
	}

	private ClusterState bootstrap() {
		Configure.Builder configure = Configure.newBuilder().setDataSet(newDataSet());
		return applyTo(ClusterState.empty(NAME, LIMITS), Command.newBuilder().setConfigure(configure).build()).state();
	}

	private long newDataSet() {
		return this.random.nextLong(1, Long.MAX_VALUE);
	}

	private void install() {
		this.servers.forEach((server) -> server.state = this.committed);
		this.observer.committed(Command.getDefaultInstance(), this.committed, this.committed);
	}

	ClusterState committed() {
		return this.committed;
	}

	/** Deposes the leader. There is a new one after a while, if a majority is up then. */
	void elect(Duration duration) {
		this.leader = null;
		this.doomed = false;
		int election = ++this.elections;
		this.loop.schedule(() -> {
			List<Server> up = this.servers.stream().filter((server) -> server.up).toList();
			if (election == this.elections && up.size() >= 2) {
				this.leader = up.get(this.random.nextInt(up.size()));
				this.term++;
				this.leader.catchUp(this.committed);
				// A new leader cannot know what the old one has confirmed.
				this.renewed.clear();
			}
		}, duration);
	}

	/** The leader drops commands without an answer for a while, and is deposed then. */
	void doomLeader(Duration duration, Duration election) {
		if (this.leader != null) {
			this.doomed = true;
			this.loop.schedule(() -> elect(election), duration);
		}
	}

	void crash(Server server, Duration downtime, Duration election) {
		if (!server.up) {
			return;
		}
		server.up = false;
		server.refusedFlows.clear();
		List.copyOf(server.connections).forEach(SimulatedConnection::breakDown);
		if (server == this.leader || this.servers.stream().filter((other) -> other.up).count() < 2) {
			elect(election);
		}
		this.loop.schedule(() -> {
			server.up = true;
			server.catchUp(this.committed);
			if (this.leader == null) {
				elect(election);
			}
		}, downtime);
	}

	/**
	 * Restarts all servers with other data.
	 * @param backup what is restored; null to begin empty
	 */
	void replaceData(@Nullable ClusterState backup, Duration downtime) {
		this.servers.forEach((server) -> crash(server, downtime, Duration.ofMillis(100)));
		if (backup != null && this.random.nextBoolean()) {
			// A recovery names what it replaces, and a restore does not.
			this.replaced.add(this.committed.dataSet());
		}
		this.committed = (backup != null) ? backup.restored(newDataSet(), this.loop.clock().wallMillis()) : bootstrap();
		this.term = this.termsFrom;
		install();
	}

	/** Restarts all servers from older copies that lack elections, but no write. */
	void forgetElections(Duration downtime) {
		this.servers.forEach((server) -> crash(server, downtime, Duration.ofMillis(100)));
		this.termsFrom -= 1_000;
		this.term = this.termsFrom;
	}

	private ClusterStateMachine.Applied applyTo(ClusterState state, Command command) {
		return ClusterStateMachine.apply(state,
				CommandBatch.newBuilder().setTimeMillis(this.loop.clock().wallMillis()).addCommands(command).build());
	}

	private Reply commit(Command command) {
		ClusterState before = this.committed;
		ClusterStateMachine.Applied applied = applyTo(before, command);
		this.committed = applied.state();
		this.observer.committed(command, before, applied.state());
		for (Server server : this.servers) {
			if (server == this.leader) {
				server.catchUp(applied.state());
			}
			else {
				this.loop.schedule(() -> server.catchUp(applied.state()), Duration.ofMillis(this.random.nextInt(40)));
			}
		}
		return applied.replies().get(0);
	}

	private void expireLeases() {
		this.loop.schedule(this::expireLeases, EXPIRY_PERIOD);
		if (this.leader == null) {
			return;
		}
		long now = this.loop.clock().nanoTime();
		LeaseExpire.Builder expire = LeaseExpire.newBuilder();
		for (long lease : this.committed.leaseIds()) {
			long age = now - this.renewed.computeIfAbsent(lease, (id) -> now);
			if (age >= Duration.ofMillis(this.committed.leaseTtlMillis(lease)).toNanos()) {
				expire.addLeaseIds(lease);
			}
		}
		if (expire.getLeaseIdsCount() > 0) {
			commit(Command.newBuilder().setLeaseExpire(expire).build());
		}
	}

	/** Sees each state of the cluster. */
	interface Observer {

		void committed(Command command, ClusterState before, ClusterState after);

	}

	final class Server {

		final ServerAddress address;

		final List<SimulatedConnection> connections = new ArrayList<>();

		/** By session, the latest flow of which a command was refused. */
		private final Map<Long, Long> refusedFlows = new HashMap<>();

		private @Nullable ClusterState state;

		boolean up = true;

		Server(int index) {
			this.address = new ServerAddress("s" + index, 6060);
		}

		ClusterState state() {
			return Objects.requireNonNull(this.state);
		}

		private void catchUp(ClusterState next) {
			if (this.up && next.dataSet() == state().dataSet() && next.revision() >= state().revision()) {
				this.state = next;
				this.connections.forEach(SimulatedConnection::pump);
			}
		}

		boolean has(long dataSet) {
			return dataSet == 0 || dataSet == state().dataSet();
		}

		/** Catches up, as before a linearizable read. False without a leader. */
		boolean synchronize() {
			if (SimulatedCluster.this.leader != null) {
				this.state = committed();
				this.connections.forEach(SimulatedConnection::pumpSoon);
			}
			return SimulatedCluster.this.leader != null;
		}

		boolean drops(CallRequest request) {
			return SimulatedCluster.this.doomed && SimulatedCluster.this.leader == this && request.hasCommand();
		}

		CallReply.Builder answer(CallRequest request) {
			if (!request.hasStatus() && !has(request.getDataSet())) {
				return refusal(Refusal.Code.UNAVAILABLE);
			}
			return switch (request.getRequestCase()) {
				case STATUS -> CallReply.newBuilder().setStatus(status());
				case COMMAND -> command(request);
				case QUERY -> query(request.getQuery());
				case KEEP_ALIVE -> keepAlive(request);
				case REQUEST_NOT_SET -> throw new AssertionError("an empty request");
			};
		}

		private CallReply.Builder command(CallRequest request) {
			long session = request.getCommand().getSession();
			CallReply.Builder reply;
			if (SimulatedCluster.this.leader != this
					|| (request.getTerm() != 0 && request.getTerm() != SimulatedCluster.this.term)) {
				reply = refusal(Refusal.Code.NOT_LEADER);
			}
			else if (request.getFlow() != 0 && request.getFlow() <= this.refusedFlows.getOrDefault(session, 0L)) {
				reply = refusal(Refusal.Code.UNAVAILABLE);
			}
			else if (SimulatedCluster.this.random.nextDouble() >= SimulatedCluster.this.refusals) {
				return CallReply.newBuilder().setCommand(commit(request.getCommand()));
			}
			else {
				int how = SimulatedCluster.this.random.nextInt(4);
				if (how == 0) {
					commit(request.getCommand());
				}
				reply = refusal(switch (how) {
					case 0, 1 -> Refusal.Code.OUTCOME_UNKNOWN;
					case 2 -> Refusal.Code.NO_QUORUM;
					default -> Refusal.Code.QUEUE_FULL;
				});
			}
			this.refusedFlows.merge(session, request.getFlow(), Math::max);
			return reply;
		}

		boolean mayRead(Query.Consistency consistency, long minRevision) {
			return (consistency == Query.Consistency.LOCAL && state().revision() >= minRevision)
					|| (synchronize() && state().revision() >= minRevision);
		}

		private CallReply.Builder query(Query query) {
			if (!mayRead(query.getConsistency(), query.getMinRevision())) {
				return refusal(Refusal.Code.NO_QUORUM);
			}
			Query.Builder asked = query.toBuilder();
			// As if entries were large.
			if (query.hasList()) {
				asked.getListBuilder().setLimit(Math.min(query.getList().getLimit(), PAGE));
			}
			if (query.hasMembers()) {
				asked.getMembersBuilder().setLimit(PAGE);
			}
			return CallReply.newBuilder().setQuery(state().query(asked.build()));
		}

		private CallReply.Builder keepAlive(CallRequest request) {
			if (SimulatedCluster.this.leader == null) {
				return refusal(Refusal.Code.NO_QUORUM);
			}
			KeepAliveReply.Builder reply = KeepAliveReply.newBuilder().setStatus(status());
			for (long lease : request.getKeepAlive().getLeaseIdsList()) {
				reply.addTtlMillis(committed().leaseTtlMillis(lease));
				SimulatedCluster.this.renewed.put(lease, SimulatedCluster.this.loop.clock().nanoTime());
			}
			request.getKeepAlive().getHeartbeatsList().forEach((heartbeat) -> {
				Entry member = committed().get(heartbeat.getKey());
				reply.addMemberLeaseIds((member != null) ? member.getLeaseId() : 0);
			});
			return CallReply.newBuilder().setKeepAlive(reply);
		}

		private String leader() {
			return (SimulatedCluster.this.leader != null) ? SimulatedCluster.this.leader.address.toString() : "";
		}

		private CallReply.Builder refusal(Refusal.Code code) {
			return CallReply.newBuilder().setRefusal(Refusal.newBuilder().setCode(code).setLeader(leader()));
		}

		private StatusReply status() {
			StatusReply.Builder status = StatusReply.newBuilder()
				.setCluster(NAME)
				.setSelf(this.address.toString())
				.setRole((SimulatedCluster.this.leader == this) ? "LEADER" : "FOLLOWER")
				.setStatus(leader().isEmpty() ? "READ_ONLY" : "AVAILABLE")
				.setLeader(leader())
				.setTerm(SimulatedCluster.this.term)
				.setDataSet(state().dataSet())
				.addAllReplaces(SimulatedCluster.this.replaced)
				.setRevision(state().revision());
			SimulatedCluster.this.servers.forEach((server) -> status.addPeers(server.address.toString()));
			return status.build();
		}

	}

}
