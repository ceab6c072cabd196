package io.submarine.cluster.benchmark.product;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.benchmark.CommandLoop;
import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.benchmark.client.LatencyHistogram;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.member.HeartbeatSettings;
import io.submarine.cluster.internal.member.MemberRecord;
import io.submarine.cluster.internal.member.UsageSampler;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Connector;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.security.ConnectionSecurity;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.internal.transport.NetworkConnector;
import io.submarine.cluster.internal.transport.LinkSettings;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.internal.transport.guard.PortLimits;
import io.submarine.cluster.metadata.WatchOptions;

/**
 * Simulates many idle processes. Each member is an object that uses the protocol and the
 * transport of the product. One thread sends all heartbeats. A few real clients register
 * the members and watch keys. Not simulated: the connection to the leader that a process
 * opens for writes, and the feed of its directory.
 */
public final class MemberSwarm {

	private static final Duration CALL_LIMIT = Duration.ofMinutes(1);

	/** How often the transport checks each connection: rarely, as there are thousands. */
	private static final Duration LOOK = Duration.ofSeconds(10);

	/** Registrations in flight at the same time. */
	private static final int AT_ONCE = 50;

	private static final long INTERVAL = HeartbeatSettings.DEFAULT.interval().toNanos();

	private final String name;

	private final List<ServerAddress> servers;

	private final List<RoutedClusterClient> clients;

	private final Connector connector;

	private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

	private final int perConnection;

	private final Map<Integer, SwarmLink> links = new ConcurrentHashMap<>();

	private final Map<Integer, SwarmMember> members = new ConcurrentHashMap<>();

	private final LatencyHistogram latencies = new LatencyHistogram();

	private volatile byte[] usage = {};

	private MemberSwarm(String name, List<ServerAddress> servers, int clients, int perConnection) {
		this.name = name;
		this.servers = servers;
		this.perConnection = perConnection;
		this.clients = IntStream.range(0, clients)
			.mapToObj((number) -> ProductClient.start(name + "-" + number, servers))
			.toList();
		LinkSettings usual = LinkSettings.DEFAULT;
		this.connector = new NetworkConnector(ProductClient.CLUSTER, name,
				new TransportSettings(PortLimits.DEFAULT,
						new LinkSettings(usual.connectTimeout(), LOOK, usual.silence(), usual.maximumPendingBytes()),
						ConnectionSecurity.NONE));
	}

	/**
	 * Starts the process for the given servers.
	 * @param arguments all addresses, the name, how many real clients, and how many
	 * members share a connection
	 */
	public static void main(String[] arguments) {
		MemberSwarm swarm = new MemberSwarm(arguments[1], ProductClient.addresses(arguments[0]),
				Integer.parseInt(arguments[2]), Integer.parseInt(arguments[3]));
		CommandLoop.run(Map.of("join", (request) -> swarm.join((int) request.number("members")), "watch", swarm::watch,
				"state", (request) -> swarm.state()));
	}

	private Message join(int count) {
		sampleUsage();
		for (int first = 0; first < count; first += AT_ONCE) {
			IntStream.range(first, Math.min(count, first + AT_ONCE))
				.mapToObj(this::register)
				.toList()
				.forEach(CompletableFuture::join);
		}
		return Message.of("done");
	}

	/**
	 * Registers a member, and retries until it succeeds. Registers it again if the
	 * cluster has removed it. Completes after the first confirmed heartbeat, so that the
	 * members do not all start at once.
	 */
	private CompletableFuture<Void> register(int number) {
		return registerOnce(number).thenCompose((member) -> {
			this.members.put(number, member);
			this.thread.execute(() -> member.heartbeat(this.usage));
			heartbeat(number, member, ThreadLocalRandom.current().nextLong(INTERVAL));
			return member.confirmed();
		})
			.exceptionallyComposeAsync((failure) -> register(number),
					CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));
	}

	private void heartbeat(int number, SwarmMember member, long pause) {
		var _ = this.thread.schedule(() -> {
			if (member.isLost()) {
				var _ = register(number);
			}
			else {
				heartbeat(number, member, HeartbeatSettings.DEFAULT.nanosToNextHeartbeat(System.currentTimeMillis()));
				member.heartbeat(this.usage);
			}
		}, pause, TimeUnit.NANOSECONDS);
	}

	private CompletableFuture<SwarmMember> registerOnce(int number) {
		MemberRecord own = MemberRecord.client(this.name + "-" + number)
			.process(this.name, "localhost", Instant.now())
			.build(Map.of());
		RoutedClusterClient client = this.clients.get(number % this.clients.size());
		CompletableFuture<Long> session = grant(client, Duration.ofSeconds(30));
		return grant(client, HeartbeatSettings.DEFAULT.timeout()).thenCompose((lease) -> {
			Command put = Command.newBuilder()
				.setReservedKeys(true)
				.setPut(Put.newBuilder().setKey(own.key()).setValue(own.json()).setLeaseId(lease))
				.build();
			return client.write("register", put, CALL_LIMIT)
				.thenCombine(session, (reply, id) -> new SwarmMember(own.key(), lease, id, link(number), this.thread));
		});
	}

	private SwarmLink link(int member) {
		return this.links.computeIfAbsent(member / this.perConnection,
				(number) -> new SwarmLink(this.servers, number % this.servers.size(), this.connector));
	}

	private static CompletableFuture<Long> grant(RoutedClusterClient client, Duration ttl) {
		return client
			.write("grant",
					Command.newBuilder()
						.setReservedKeys(true)
						.setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(ttl.toMillis()))
						.build(),
					CALL_LIMIT)
			.thenApply((reply) -> reply.getLease().getId());
	}

	/** All members of the process report its usage, which is sampled once. */
	private void sampleUsage() {
		Duration interval = HeartbeatSettings.DEFAULT.interval();
		UsageSampler sampler = new UsageSampler(interval, Duration.ofSeconds(30), null);
		var _ = this.thread.scheduleAtFixedRate(() -> this.usage = sampler.get(), 0, interval.toNanos(),
				TimeUnit.NANOSECONDS);
	}

	/** Each put's value is the time at which it was sent, by the machine's clock. */
	private Message watch(Message request) {
		for (int i = 0; i < request.number("watchers"); i++) {
			MetadataTemplates.of(this.clients.get(i % this.clients.size()))
				.watchKey(request.text("key"), byte[].class, (change) -> change.value().ifPresent((value) -> {
					long sentAt = ByteBuffer.wrap(value).getLong();
					this.latencies.record(Math.max(0, System.nanoTime() - sentAt));
				}), WatchOptions.fromNow());
		}
		return Message.of("done");
	}

	private Message state() {
		return Message.of("done")
			.with("registered", this.members.values().stream().filter(SwarmMember::isRegistered).count())
			.with("seen", this.latencies.count())
			.with("median", this.latencies.percentile(0.5) / 1e6)
			.with("tail", this.latencies.percentile(0.99) / 1e6);
	}

}
