package io.submarine.cluster.internal.state;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Get;
import io.submarine.cluster.internal.protocol.GetResult;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.QuotaUse;
import io.submarine.cluster.internal.protocol.Quotas;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.store.TransientEntries;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Verifies whose entries are evicted when a quota is full. */
class EvictionTests {

	private static final int LIMIT = 200_000;

	private ClusterState state = ClusterState.empty("test",
			DefaultLimits.limits().toBuilder().setSessionsBytes(LIMIT).setRateLimitsBytes(20_000).build());

	private long time = 1_000;

	@Test
	void accountThatFillsTheQuotaLosesOnlyItsOwnSessions() {
		IntStream.range(0, 30).forEach((i) -> apply(login("shop", "user" + i, "honest" + i, 2_000)));
		for (int bytes : List.of(17_000, 10)) {
			IntStream.range(0, 300).forEach((i) -> apply(login("shop", "mallory", bytes + "-" + i, bytes)));
		}
		apply(login("shop", "bob", "honest", 5_000));
		assertThat(ids(Keys.HTTP_SESSIONS)).filteredOn((id) -> id.startsWith("honest")).hasSize(31);
	}

	@Test
	void abandonedSessionsAreEvictedBeforeSessionsOfActiveUsersWhoUseMoreSpace() {
		IntStream.range(0, 100).forEach((i) -> apply(login("shop", "old" + i, "old" + i, 2_000)));
		List.of("phone", "tablet", "laptop").forEach((id) -> apply(login("shop", "alice", id, 2_000)));
		apply(login("shop", "bob", "cart", 60_000));
		IntStream.range(0, 20).forEach((i) -> apply(login("shop", "new" + i, "new" + i, 2_000)));
		assertThat(ids(Keys.HTTP_SESSIONS)).contains("phone", "tablet", "laptop", "cart", "new0", "old99")
			.doesNotContain("old50");
	}

	@Test
	void applicationCanClaimAndKeepItsShareOfAFullQuota() {
		IntStream.range(0, 100).forEach((i) -> apply(login("shop", "a" + i, "a" + i, 2_000)));
		IntStream.range(0, 33).forEach((i) -> apply(login("blog", "alice", "b" + i, 2_000)));
		IntStream.range(0, 200).forEach((i) -> apply(login("shop", "c" + i, "c" + i, 2_000)));
		assertThat(ids(Keys.HTTP_SESSIONS + "blog/")).hasSize(33);
	}

	@Test
	void evictedRateLimitKeysKeepExactTokenCountsWhileOtherKeysAreEvictedAndReused() {
		for (int i = 0; i < 1_000; i++) {
			String key = Keys.BUCKETS + "shop/" + ((i % 20 == 0) ? "once" + i : "regular" + i % 100);
			apply(Transaction.newBuilder().addSuccess(put(key, Quota.RATE_LIMITS, "limit", 100, i)));
		}
		assertThat(get(Keys.BUCKETS + "shop/unknown").getOverflowList()).isEmpty();
		for (int i = 20; i < 900; i += 20) {
			assertThat(get(Keys.BUCKETS + "shop/once" + i).getEvicted().getTokens()).isEqualTo(i);
		}
	}

	@Test
	void tokenUsageOfEvictedRateLimitKeysIsSummarizedInFixedSpaceWithoutUndercounting() {
		Map<String, QuotaUse> uses = new HashMap<>();
		for (int tokens = 500; tokens > 0; tokens--) {
			String key = Keys.BUCKETS + "shop/" + tokens;
			this.time += 1_000;
			uses.put(key, QuotaUse.newBuilder().setOwner("limit").setAtMillis(this.time).setTokens(tokens).build());
			apply(Transaction.newBuilder().addSuccess(put(key, Quota.RATE_LIMITS, "limit", 100, tokens)));
		}
		assertThat(get(Keys.BUCKETS + "shop/unknown").getOverflowList()).hasSize(16);
		uses.forEach(this::assertRetained);
	}

	@Test
	void evictionUnderRandomWritesIsDeterministicAndPreservesSessionIndexAndTokenUsage() {
		long seed = Long.getLong("simulation.seed", 1);
		System.out.println("Seed: " + seed);
		Random random = new Random(seed);
		Map<String, QuotaUse> uses = new HashMap<>();
		for (int round = 0; round < 30; round++) {
			ClusterState replica = Snapshots.reloaded(this.state);
			for (int i = 0; i < 50; i++) {
				String application = "app" + random.nextInt(2);
				int id = random.nextInt(1_000);
				String key = Keys.BUCKETS + application + "/" + id;
				QuotaUse use = QuotaUse.newBuilder()
					.setOwner("limit" + id % 2)
					.setAtMillis(this.time)
					.setTokens(random.nextInt(100))
					.build();
				uses.put(key, use);
				CommandBatch batch = apply(
						login(application, "user" + Math.max(0, id - 500), "id" + id, random.nextInt(5_000))
							.addSuccess(put(key, Quota.RATE_LIMITS, use.getOwner(), 100, use.getTokens())));
				replica = ClusterStateMachine.apply(replica, batch).state();
			}
			assertThat(Snapshots.of(replica)).isEqualTo(Snapshots.of(this.state));
			assertThat(ids(Keys.PRINCIPALS)).isEqualTo(ids(Keys.HTTP_SESSIONS));
			assertThat(Quotas.ALL).map(this.state::quota).allMatch((usage) -> usage.bytes() <= usage.maxBytes());
		}
		uses.forEach(this::assertRetained);
		assertThat(uses.keySet()).map(this::get)
			.anyMatch(GetResult::hasEvicted)
			.anyMatch((found) -> found.getOverflowCount() > 0);
		this.state = ClusterStateMachine
			.apply(this.state,
					CommandBatch.newBuilder()
						.setTimeMillis(this.time + Duration.ofDays(30).toMillis())
						.addCommands(Trace.command("expire { }"))
						.build())
			.state();
		assertThat(this.state.transientBytes()).isZero();
		assertThat(this.state.transients().quotas().values()).allMatch((usage) -> usage.shares().isEmpty());
	}

	private void assertRetained(String key, QuotaUse use) {
		GetResult found = get(key);
		if (found.hasEntry() || found.hasEvicted()) {
			QuotaUse retained = found.hasEntry() ? found.getEntry().getUse() : found.getEvicted();
			assertThat(retained.getTokens()).isEqualTo(use.getTokens());
			assertThat(retained.getAtMillis() - use.getAtMillis()).isBetween(0L, 999L);
		}
		else {
			assertThat(found.getOverflowList()).anyMatch((bound) -> bound.getOwner().equals(use.getOwner())
					&& bound.getTokens() >= use.getTokens() && bound.getAtMillis() >= use.getAtMillis());
		}
	}

	private GetResult get(String key) {
		return this.state.query(Query.newBuilder().setGet(Get.newBuilder().setKey(key)).build()).getGet();
	}

	private List<String> ids(String prefix) {
		return this.state.list(prefix, "", 0)
			.getEntriesList()
			.stream()
			.map((entry) -> entry.getKey().substring(entry.getKey().lastIndexOf('/') + 1))
			.sorted()
			.toList();
	}

	private CommandBatch apply(Transaction.Builder transaction) {
		CommandBatch batch = CommandBatch.newBuilder()
			.setTimeMillis(this.time)
			.addCommands(Command.newBuilder().setReservedKeys(true).setTransaction(transaction))
			.build();
		ClusterStateMachine.Applied applied = ClusterStateMachine.apply(this.state, batch);
		assertThat(applied.replies()).noneMatch(Reply::hasFailure);
		this.state = applied.state();
		this.time += 10;
		return batch;
	}

	private static Transaction.Builder login(String application, String user, String id, int bytes) {
		return Transaction.newBuilder()
			.addSuccess(put(Keys.HTTP_SESSIONS + application + "/" + id, Quota.SESSIONS, user, bytes, 0))
			.addSuccess(put(Keys.PRINCIPALS + application + "/" + user + "/" + id, Quota.SESSIONS, user, 0, 0));
	}

	private static Operation put(String key, Quota quota, String owner, int bytes, int tokens) {
		return TransientEntries.charge(
				TransientEntries.put(key, ByteString.copyFrom(new byte[bytes]), quota, Duration.ofDays(30)), owner,
				Duration.ZERO, tokens);
	}

}
