package io.submarine.cluster.internal.server.sql;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.DryRun;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** Tests that the data of writes that exceed a limit stays out of the log. */
class LimitScreenTests extends LogTestSupport {

	/** The store and the quota of tasks each have room for two such values. */
	private static final int LARGE = 40_000;

	private final LogInstance first = startSmall("a");

	private LogInstance startSmall(String host) {
		return start(host,
				(options) -> options.limits = options.limits.toBuilder()
					.setMaxStoreBytes(100_000)
					.setTasksBytes(100_000)
					.setAnonymousSessionsBytes(30_000)
					.build());
	}

	@BeforeEach
	void fillTheStore() {
		await(put(this.first, "one"));
		await(put(this.first, "two"));
	}

	@Test
	void entriesThatDoNotFitStayOutOfTheLog() {
		long before = logBytes();
		List<CompletableFuture<?>> puts = IntStream.range(0, 50)
			.<CompletableFuture<?>>mapToObj((i) -> put(this.first, "k" + i))
			.toList();
		puts.forEach((put) -> assertRefused(put, Reason.STORE_FULL, "limit of 100000 bytes"));
		assertThat(logBytes() - before).isLessThan(LARGE / 2);
	}

	@Test
	void tasksThatDoNotFitStayOutOfTheLog() {
		long before = logBytes();
		List<CompletableFuture<?>> tasks = IntStream.range(0, 50)
			.<CompletableFuture<?>>mapToObj(this::enqueue)
			.toList();
		await(tasks.get(0));
		await(tasks.get(1));
		tasks.subList(2, 50).forEach((task) -> assertRefused(task, Reason.STORE_FULL, "tasks"));
		assertThat(logBytes() - before).isBetween(2L * LARGE, 2L * LARGE + LARGE / 2);
	}

	@Test
	void valueThatIsTooLargeStaysOutOfTheLog() {
		long before = logBytes();
		assertRefused(this.first.entries.put("k", new byte[500_000]), Reason.LIMIT_EXCEEDED, "max-value-size");
		assertThat(logBytes() - before).isLessThan(1000);
	}

	@Test
	void sessionThatExceedsItsQuotaStaysOutOfTheLogAndIsCounted() {
		long before = logBytes();
		Command.Builder save = Command.newBuilder().setReservedKeys(true);
		save.getTransactionBuilder()
			.addSuccessBuilder()
			.setPut(Put.newBuilder()
				.setKey(Keys.HTTP_SESSIONS + "shop/1")
				.setQuota(Quota.ANONYMOUS_SESSIONS)
				.setTtlMillis(60_000)
				.setValue(ByteString.copyFrom(new byte[LARGE])));
		assertRefused(write(save), Reason.STORE_FULL, "anonymous-max-size");
		assertThat(logBytes() - before).isLessThan(1000);
		assertThat(state(this.first).quota(Quota.ANONYMOUS_SESSIONS).rejections()).isOne();
	}

	@Test
	void writeUsesTheRoomThatAnotherInstanceHasJustMade() {
		LogInstance second = startSmall("b");
		await(second.put("small"));
		await(this.first.entries.delete("one"));
		assertThat(second.has("one")).as("the deletion has not arrived").isTrue();
		await(put(second, "three"));
	}

	@Test
	void pipelinedWritesKeepTheirOrder() {
		CompletableFuture<?> early = put(this.first, "early");
		CompletableFuture<?> deletion = this.first.entries.delete("one");
		CompletableFuture<?> fitting = put(this.first, "fitting");
		CompletableFuture<?> late = put(this.first, "late");
		CompletableFuture<?> overwrite = this.first.put("fitting");
		assertRefused(early, Reason.STORE_FULL, "100000");
		await(CompletableFuture.allOf(deletion, fitting, overwrite));
		assertRefused(late, Reason.STORE_FULL, "100000");
		assertThat(state(this.first).get("fitting").getValue().size()).isOne();
	}

	@Test
	void writeThatTakesTheLastRoomSucceedsAlthoughItsResponseIsLost() {
		await(this.first.entries.delete("one"));
		this.first.store.loseNextResponse();
		await(put(this.first, "three"));
		assertThat(state(this.first).get("three").getVersion()).isOne();
	}

	@Test
	void refusalKeepsItsReasonAlthoughItsResponseIsLost() {
		this.first.store.loseNextResponse();
		assertRefused(put(this.first, "three"), Reason.STORE_FULL, "limit of 100000 bytes");
	}

	@Test
	void onlyWritesThatAddDataNearALimitAreChecked() {
		ClusterState state = state(this.first);
		assertThat(DryRun.isNearLimit(state, putCommand("three", LARGE), 0)).isTrue();
		assertThat(DryRun.isNearLimit(state, putCommand("three", 1000), 0)).isFalse();
		assertThat(DryRun.isNearLimit(state, putCommand("one", LARGE), 0)).isFalse();
	}

	@Test
	void smallWritesThatCompeteForTheLastRoomShareALogEntry() {
		List<Command> puts = IntStream.range(0, 30).mapToObj((i) -> putCommand("k" + i, 1000)).toList();
		assertThat(DryRun.failures(state(this.first), puts)).hasSize(30).containsOnlyNulls();
	}

	private static Command putCommand(String key, int bytes) {
		return Command.newBuilder()
			.setPut(Put.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[bytes])))
			.build();
	}

	private static CompletableFuture<?> put(LogInstance instance, String key) {
		return instance.entries.put(key, new byte[LARGE]);
	}

	private CompletableFuture<?> enqueue(int id) {
		return write(Command.newBuilder()
			.setTaskEdit(TaskEdit.newBuilder()
				.setAction(TaskEdit.Action.ENQUEUE)
				.setKey(TaskKeys.of("mail", "id" + id))
				.setData(ByteString.copyFrom(new byte[LARGE]))));
	}

	private CompletableFuture<?> write(Command.Builder command) {
		return this.first.client.write("The write", command.build(), LogInstance.TIMEOUT);
	}

	private long logBytes() {
		return this.first.server.databaseView().logBytes();
	}

	private void assertRefused(CompletableFuture<?> write, Reason reason, String message) {
		assertThatException().isThrownBy(() -> await(write))
			.havingCause()
			.withMessageContaining(message)
			.isInstanceOfSatisfying(NotAppliedException.class, (ex) -> assertThat(ex.reason()).isEqualTo(reason));
	}

}
