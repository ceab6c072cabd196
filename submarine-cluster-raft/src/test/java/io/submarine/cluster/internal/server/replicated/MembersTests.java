package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Member;
import io.submarine.cluster.internal.protocol.MemberState;
import io.submarine.cluster.internal.protocol.MembersQuery;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests how real servers track the heartbeats of members. */
@Tag("server")
class MembersTests {

	private static final Duration HEARTBEAT = Duration.ofSeconds(1);

	private static final Duration TTL = Duration.ofSeconds(6);

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static TestCluster cluster;

	@BeforeAll
	static void start(@TempDir Path root) {
		cluster = new TestCluster(root, 3,
				TestCluster.STEADY.andThen((settings) -> settings.reportInterval(Duration.ofSeconds(1))))
			.start();
	}

	@AfterAll
	static void stop() {
		cluster.close();
	}

	private static Member member(String key) {
		CallReply reply = TestClient.of(cluster.leader())
			.call(CallRequest.newBuilder()
				.setQuery(Query.newBuilder().setMembers(MembersQuery.newBuilder().setPrefix(key))));
		List<Member> found = reply.getQuery().getMembers().getMembersList();
		return found.isEmpty() ? null : found.get(0);
	}

	@Test
	void memberThatStopsSendingHeartbeatsIsReportedAsSuspectAndThenAsLost() {
		String key = "_cluster/interpreters/silent";
		TestClient leader = TestClient.of(cluster.leader());
		MemberChanges changes = MemberChanges.of(cluster.followers().get(0));
		long lease = leader.join(key, TTL);
		assertThat(leader.heartbeat(key, lease, HEARTBEAT).getKeepAlive().getMemberLeaseIdsList())
			.containsExactly(lease);
		await().atMost(TIMEOUT)
			.untilAsserted(() -> assertThat(changes.of(key)).containsExactly("JOINED", "SUSPECT", "LOST"));
		assertThat(member(key)).isNull();
		assertThat(leader.heartbeat(key, lease, HEARTBEAT).getKeepAlive().getMemberLeaseIdsList()).containsExactly(0L);
		assertThat(member(key)).isNull();
	}

	@Test
	void suspectMemberRecoversWithItsNextHeartbeat() {
		String key = "_cluster/servers/10.0.0.1:6060";
		TestClient leader = TestClient.of(cluster.leader());
		MemberChanges changes = MemberChanges.of(cluster.followers().get(0));
		Duration longTtl = Duration.ofMinutes(1);
		long lease = leader.join(key, longTtl);
		leader.heartbeat(key, lease, HEARTBEAT);
		await().atMost(TIMEOUT).until(() -> changes.of(key).contains("SUSPECT"));
		leader.heartbeat(key, lease, longTtl);
		await().atMost(TIMEOUT)
			.untilAsserted(() -> assertThat(changes.of(key)).containsExactly("JOINED", "SUSPECT", "RECOVERED"));
		assertThat(member(key).getStatus().getState()).isEqualTo(MemberState.MEMBER_STATE_UP);
	}

	@Test
	void heartbeatIsTimestampedWithTheLeadersClock() {
		String key = "_cluster/servers/10.0.0.2:6060";
		TestClient leader = TestClient.of(cluster.leader());
		long before = System.currentTimeMillis();
		long lease = leader.join(key, Duration.ofMinutes(1));
		leader.heartbeat(key, lease, Duration.ofMinutes(1));
		await().atMost(TIMEOUT).until(() -> !member(key).getStatus().getUsage().isEmpty());
		assertThat(member(key).getStatus().getHeartbeatMillis()).isBetween(before, System.currentTimeMillis());
		assertThat(member(key).getStatus().getUsage().toStringUtf8()).isEqualTo("{}");
	}

	private static final class MemberChanges implements StreamReceiver<FeedChunk> {

		private final List<FeedChunk> chunks = new CopyOnWriteArrayList<>();

		private StreamCall call;

		static MemberChanges of(JRaftClusterServer server) {
			MemberChanges changes = new MemberChanges();
			changes.call = server.local()
				.feed(FeedRequest.newBuilder().setMemberChanges(true).setFromRevision(1).build(), changes);
			changes.call.request(Integer.MAX_VALUE);
			return changes;
		}

		@Override
		public void onNext(FeedChunk part) {
			this.chunks.add(part);
		}

		@Override
		public void onEnd() {
			throw new AssertionError("a feed does not end by itself");
		}

		@Override
		public void onFailure(LinkException reason) {
			// The change feed is expected to fail when the cluster shuts down.
		}

		List<String> of(String key) {
			return this.chunks.stream()
				.flatMap((chunk) -> chunk.getItemsList().stream())
				.filter((item) -> item.hasMember() && item.getMember().getKey().equals(key))
				.map((item) -> item.getMember().getKind().name())
				.toList();
		}

	}

}
