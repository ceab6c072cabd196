package io.submarine.cluster.internal.state;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.FailureText;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.Quotas;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.state.ClusterStateMachine.Applied;
import io.submarine.cluster.internal.store.TransientEntries;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class TransientEntryTests {

	/** The cost of a session with a one-letter name and a value of 100 bytes. */
	private static final int COST = 384 + Keys.HTTP_SESSIONS.length() + 1 + 100;

	private static final Command EXPIRE = Trace.command("expire { }");

	private final List<EndedSession> ended = new ArrayList<>();

	private ClusterState state = ClusterState.empty("test",
			DefaultLimits.limits()
				.toBuilder()
				.setMaxStoreBytes(1_000)
				.setFeedMaxItems(10)
				.setSessionsBytes(2L * COST)
				.setAnonymousSessionsBytes(2L * COST)
				.setRateLimitsBytes(2L * COST)
				.build());

	private long time = 1_000;

	@Test
	void floodOfAnonymousSessionsDoesNotAffectTheStoreTheChangeFeedOrOtherQuotas() {
		apply(Trace.command("publish { event { id: '1' type: 't' } }"));
		apply(put("a", Quota.SESSIONS, 1));
		for (int i = 0; i < 10_000; i++) {
			assertThat(apply(put("flood" + i, Quota.ANONYMOUS_SESSIONS, 50)).hasPut()).isTrue();
		}
		assertThat(names()).containsExactly("a", "flood9999");
		apply(delete("a"));
		this.time += 50;
		apply(EXPIRE);
		assertThat(this.state.revision()).isOne();
		assertThat(this.state.feedFirstRevision()).isOne();
		assertThat(this.state.storeBytes()).isZero();
		assertThat(this.state.transientBytes()).isZero();
	}

	@Test
	void sessionCanBeSavedWhenTheKeyValueStoreIsFull() {
		apply(Commands.put("big", 780));
		long before = this.state.snapshotBytes();
		assertThat(apply(Commands.put("more", 1)).hasFailure()).isTrue();
		assertThat(apply(put("a", Quota.SESSIONS, 10)).hasPut()).isTrue();
		assertThat(this.state.reservedBytes()).isZero();
		assertThat(this.state.snapshotBytes()).isEqualTo(before + COST);
		assertThat(this.state.list("_cluster/", "", 0).getEntriesList()).isEmpty();
	}

	@Test
	void loginEvictsASessionWhenTheQuotaIsFullButRenewalDoesNot() {
		apply(put("a", Quota.SESSIONS, 10));
		apply(put("b", Quota.SESSIONS, 10));
		apply(put("c", Quota.ANONYMOUS_SESSIONS, 10));
		this.time++;
		for (int i = 0; i < 200; i++) {
			assertThat(apply(put("a", Quota.SESSIONS, 10)).hasPut()).isTrue();
		}
		assertThat(this.ended).isEmpty();
		assertThat(apply(put("c", Quota.SESSIONS, 10)).getPut().getVersion()).isEqualTo(2);
		assertThat(this.state.quota(Quota.ANONYMOUS_SESSIONS).bytes()).isZero();
		assertThat(names()).containsExactly("a", "c");
	}

	@Test
	void evictionRemovesTheLeastRecentlyUsedEntryRegardlessOfItsExpiry() {
		apply(put("b", Quota.ANONYMOUS_SESSIONS, 30));
		this.time++;
		apply(put("a", Quota.ANONYMOUS_SESSIONS, 20));
		apply(put("c", Quota.ANONYMOUS_SESSIONS, 10));
		assertThat(names()).containsExactly("a", "c");
		this.state = Snapshots.reloaded(this.state);
		this.time = this.state.nextExpiryMillis();
		apply(EXPIRE);
		assertThat(this.ended).extracting((session) -> session.number() + name(session.entry()) + session.evicted())
			.containsExactly("1btrue", "2cfalse");
		assertThat(this.state.quota(Quota.ANONYMOUS_SESSIONS).evictions()).isOne();
	}

	@Test
	void entryThatExceedsTheWholeQuotaEvictsNothing() {
		apply(put("a", Quota.ANONYMOUS_SESSIONS, 10));
		assertThat(FailureText.of(apply(put("b", Quota.ANONYMOUS_SESSIONS, 10, 2 * COST)).getFailure()))
			.contains("submarine.cluster.sessions.anonymous-max-size", 2L * COST + " bytes");
		assertThat(this.state.quota(Quota.ANONYMOUS_SESSIONS).rejections()).isOne();
		assertThat(names()).containsExactly("a");
		assertThat(this.ended).isEmpty();
		assertThat(this.state.endedSessionCount()).isZero();
	}

	@Test
	void eachPutEvictsALimitedNumberOfEntriesAfterTheQuotaIsLowered() {
		apply(Trace.command("configure { limits { rate_limits_bytes: 10000000 } }"));
		IntStream.range(0, 1_500).forEach((i) -> apply(put("k" + i, Quota.RATE_LIMITS, 10)));
		apply(Trace.command("configure { limits { rate_limits_bytes: 600 } }"));
		assertThat(apply(put("a", Quota.RATE_LIMITS, 10)).hasPut()).isTrue();
		assertThat(names()).hasSize(501);
		apply(put("b", Quota.RATE_LIMITS, 10));
		assertThat(names()).containsExactly("b");
	}

	@Test
	void invalidPutsAreRejected() {
		String key = "key: '_cluster/transient/a' ";
		for (String put : List.of(key + "ttl_millis: 1", key + "quota: SESSIONS",
				key + "quota: SESSIONS ttl_millis: 1 owner: 'a/b'", key + "quota: SESSIONS ttl_millis: 1 lease_id: 1",
				key + "quota: SESSIONS ttl_millis: 1 keep_lease: true", "key: 'a' quota: SESSIONS ttl_millis: 1")) {
			assertThat(FailureText.of(apply(Trace.command("reserved_keys: true put { " + put + " }")).getFailure()))
				.contains("must have a quota and a time to live");
		}
		assertThat(apply(put("a", Quota.SESSIONS, 1).toBuilder().setReservedKeys(false).build()).hasFailure()).isTrue();
	}

	@Test
	void httpSessionsSurviveOnlyLosslessRestores() {
		apply(put("a", Quota.SESSIONS, 10));
		apply(put("b", Quota.ANONYMOUS_SESSIONS, 10));
		assertThat(names(this.state.restored(2, this.time))).isEmpty();
		assertThat(names(this.state.restored(2, this.time, true))).containsExactly("a", "b");
		assertThat(names(this.state.forBackup())).isEmpty();
	}

	@Test
	void sameCommandsProduceTheSameStateRegardlessOfBatchingAndSnapshots() {
		Random random = new Random(1);
		for (int round = 0; round < 100; round++) {
			ClusterState before = this.state;
			this.ended.clear();
			this.time += 5;
			CommandBatch.Builder batch = CommandBatch.newBuilder().setTimeMillis(this.time);
			for (int i = 0; i < 10; i++) {
				String name = "k".repeat(1 + random.nextInt(8));
				Command command = switch (random.nextInt(8)) {
					case 0 -> EXPIRE;
					case 1 -> delete(name);
					default -> put(name, Quotas.ALL.get(random.nextInt(3)), 1 + random.nextInt(20),
							(random.nextInt(10) == 0) ? 2 * COST : 90);
				};
				batch.addCommands(command);
				this.state = Snapshots.reloaded(this.state);
				apply(command);
			}
			Applied together = ClusterStateMachine.apply(before, batch.build());
			assertThat(Snapshots.of(together.state())).isEqualTo(Snapshots.of(this.state));
			assertThat(together.endedSessions()).isEqualTo(this.ended);
		}
	}

	private Reply apply(Command command) {
		Applied applied = ClusterStateMachine.apply(this.state,
				CommandBatch.newBuilder().setTimeMillis(this.time).addCommands(command).build());
		assertThat(applied.faults()).isEmpty();
		this.state = applied.state();
		this.ended.addAll(applied.endedSessions());
		return applied.replies().get(0);
	}

	private List<String> names() {
		return names(this.state);
	}

	private static List<String> names(ClusterState state) {
		return Snapshots.reloaded(state)
			.list(Keys.TRANSIENT, "", 0)
			.getEntriesList()
			.stream()
			.map(TransientEntryTests::name)
			.toList();
	}

	private static String name(Entry entry) {
		return entry.getKey().substring(Keys.HTTP_SESSIONS.length());
	}

	private static Command put(String name, Quota quota, int ttlMillis) {
		return put(name, quota, ttlMillis, 100);
	}

	private static Command put(String name, Quota quota, int ttlMillis, int bytes) {
		return Command.newBuilder()
			.setReservedKeys(true)
			.setPut(TransientEntries
				.put(Keys.HTTP_SESSIONS + name, ByteString.copyFrom(new byte[bytes]), quota,
						Duration.ofMillis(ttlMillis))
				.getPut())
			.build();
	}

	private static Command delete(String name) {
		return Commands.delete(Keys.HTTP_SESSIONS + name).toBuilder().setReservedKeys(true).build();
	}

}
