package io.submarine.cluster.internal.member;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.HeartbeatReply;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Heartbeat;
import io.submarine.cluster.internal.protocol.LeaseRevoke;
import io.submarine.cluster.internal.protocol.Member;
import io.submarine.cluster.internal.protocol.MembersQuery;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.server.replicated.JRaftClusterServer;
import io.submarine.cluster.internal.server.replicated.TestCluster;
import io.submarine.cluster.internal.state.DefaultLimits;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests member registration, heartbeats and removal with real servers. */
@Tag("server")
class RegistrationInClusterTests {

	private static final Duration LIMIT = Duration.ofSeconds(5);

	private static final String KEY = "_cluster/interpreters/python-1";

	private static final String FIELDS = "{\"INTP_TSERVER_HOST\":\"a\",\"INTP_TSERVER_PORT\":1}";

	/** Exceeds the initial limit, so it applies only when all servers have reported. */
	private static final long STORE_BYTES = 200L << 20;

	@TempDir
	private Path root;

	private final List<MemberRegistration> presences = new ArrayList<>();

	private final List<String> told = new CopyOnWriteArrayList<>();

	private final AtomicInteger beats = new AtomicInteger();

	private TestCluster cluster;

	@AfterEach
	void stop() {
		this.presences.forEach((presence) -> presence.close(LIMIT));
		this.cluster.close();
	}

	private void cluster(Duration reportInterval) {
		this.cluster = new TestCluster(this.root, 3,
				(settings) -> settings.electionTimeout(Duration.ofSeconds(3))
					.reportInterval(reportInterval)
					.limits(DefaultLimits.limits().toBuilder().setMaxStoreBytes(0).build())
					.storeShare(STORE_BYTES));
	}

	/** Waits for the last write of the bootstrap, after which the log stops growing. */
	private void awaitLimits() {
		await().atMost(TestCluster.TIMEOUT)
			.until(() -> this.cluster.servers()
				.stream()
				.allMatch((server) -> server.replica().orElseThrow().limits().maxStoreBytes() == STORE_BYTES));
	}

	private MemberRegistration presence(ClusterClient client, String key, HeartbeatSettings settings) {
		MemberRegistration presence = new MemberRegistration(client,
				() -> new MemberRecord(key, ByteString.copyFromUtf8(FIELDS), null), settings, () -> {
					this.beats.incrementAndGet();
					return "{}".getBytes(StandardCharsets.UTF_8);
				}, new MemberRegistration.Listener() {

					@Override
					public void registered(long leaseId) {
						RegistrationInClusterTests.this.told.add("registered");
					}

					@Override
					public void lost(long leaseId, boolean replaced) {
						RegistrationInClusterTests.this.told.add("lost");
					}

				});
		this.presences.add(presence);
		return presence;
	}

	private static HeartbeatSettings each(long millis, Duration timeout) {
		return new HeartbeatSettings(Duration.ofMillis(millis), timeout, LIMIT);
	}

	private static Member member(ClusterClient client, String key) {
		return client
			.query("read member", Query.newBuilder().setMembers(MembersQuery.newBuilder().setPrefix(key)).build(),
					Duration.ofSeconds(20))
			.join()
			.getMembers()
			.getMembersList()
			.stream()
			.findFirst()
			.orElse(null);
	}

	private static void awaitRegistered(MemberRegistration presence) {
		presence.start().toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
	}

	@Test
	void heartbeatsWriteNoLogEntry() {
		cluster(Duration.ofHours(1));
		this.cluster.start();
		awaitLimits();
		ClusterClient client = this.cluster.newClient("test");
		for (int i = 0; i < 10; i++) {
			awaitRegistered(presence(client, KEY + i, each(60_000, Duration.ofMinutes(3))));
		}
		JRaftClusterServer leader = this.cluster.leader();
		long applied = leader.view().appliedIndex();
		for (int round = 0; round < 100; round++) {
			List<CompletableFuture<HeartbeatReply>> replies = this.presences.stream()
				.map((presence) -> client.heartbeat(Heartbeat.newBuilder()
					.setKey(KEY + this.presences.indexOf(presence))
					.setLeaseId(presence.leaseId())
					.setIntervalMillis(60_000)
					.build(), LIMIT))
				.toList();
			assertThat(replies).extracting((reply) -> reply.join().holder())
				.containsExactlyElementsOf(this.presences.stream().map(MemberRegistration::leaseId).toList());
		}
		assertThat(leader.view().appliedIndex()).isEqualTo(applied);
		assertThat(this.presences).allMatch(MemberRegistration::isRegistered);
	}

	@Test
	void statusOfAllMembersIsBatchedIntoOneLogEntryPerReportInterval() {
		cluster(Duration.ofSeconds(1));
		this.cluster.start();
		awaitLimits();
		ClusterClient client = this.cluster.newClient("test");
		for (int i = 0; i < 10; i++) {
			awaitRegistered(presence(client, KEY + i, each(1_000, Duration.ofMinutes(1))));
		}
		JRaftClusterServer leader = this.cluster.leader();
		long applied = leader.view().appliedIndex();
		long begin = System.nanoTime();
		int before = this.beats.get();
		await().atMost(TestCluster.TIMEOUT).until(() -> this.beats.get() > before + 40);
		await().atMost(TestCluster.TIMEOUT).until(() -> member(client, KEY + 7).hasStatus());
		long seconds = Duration.ofNanos(System.nanoTime() - begin).toSeconds();
		assertThat(leader.view().appliedIndex()).isBetween(applied + 1, applied + seconds + 2);
		assertThat(member(client, KEY + 7).getStatus().getUsage().toStringUtf8()).isEqualTo("{}");
	}

	@Test
	void memberStaysRegisteredAcrossLeaderChanges() {
		cluster(Duration.ofSeconds(1));
		this.cluster.start();
		ClusterClient client = this.cluster.newClient("test");
		MemberRegistration presence = presence(client, KEY, each(200, Duration.ofSeconds(4)));
		awaitRegistered(presence);
		long lease = presence.leaseId();
		for (int round = 0; round < 2; round++) {
			JRaftClusterServer old = this.cluster.leader();
			old.stop();
			this.cluster.leader();
			int before = this.beats.get();
			await().atMost(TestCluster.TIMEOUT).until(() -> this.beats.get() > before + 25);
			old.start();
		}
		assertThat(presence.leaseId()).isEqualTo(lease);
		assertThat(member(client, KEY).getEntry().getLeaseId()).isEqualTo(lease);
		assertThat(this.told).containsExactly("registered");
	}

	@Test
	void memberExpelledWhileAliveRegistersAgainWithAllFields() {
		cluster(Duration.ofSeconds(1));
		this.cluster.start();
		ClusterClient client = this.cluster.newClient("test");
		MemberRegistration presence = presence(client, KEY, each(200, Duration.ofMinutes(1)));
		awaitRegistered(presence);
		long first = presence.leaseId();
		client
			.write("expel", Command.newBuilder().setLeaseRevoke(LeaseRevoke.newBuilder().setLeaseId(first)).build(),
					LIMIT)
			.join();
		await().atMost(TestCluster.TIMEOUT).until(() -> presence.leaseId() > first);
		assertThat(member(client, KEY).getEntry().getValue().toStringUtf8()).isEqualTo(FIELDS);
		await().untilAsserted(() -> assertThat(this.told).startsWith("registered", "lost"));
	}

	@Test
	void registrationWaitsInTheBackgroundUntilTheServersStart() {
		cluster(Duration.ofSeconds(1));
		ClusterClient client = this.cluster.newClient("test");
		MemberRegistration presence = presence(client, KEY, each(200, Duration.ofMinutes(1)));
		var registered = presence.start().toCompletableFuture();
		assertThat(presence.isRegistered()).isFalse();
		this.cluster.start();
		registered.orTimeout(60, TimeUnit.SECONDS).join();
		assertThat(presence.isRegistered()).isTrue();
	}

	@Test
	void deregisteredMemberIsRemovedImmediately() {
		cluster(Duration.ofSeconds(1));
		this.cluster.start();
		ClusterClient client = this.cluster.newClient("test");
		MemberRegistration presence = presence(client, KEY, each(200, Duration.ofMinutes(1)));
		awaitRegistered(presence);
		presence.close(LIMIT);
		assertThat(member(client, KEY)).isNull();
	}

}
