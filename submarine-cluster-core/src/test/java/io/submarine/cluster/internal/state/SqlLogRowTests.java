package io.submarine.cluster.internal.state;

import java.util.List;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.LeaseExpire;
import io.submarine.cluster.internal.protocol.LeaseMark;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.state.ClusterStateMachine.Applied;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests {@link ClusterStateMachine#applyRow}. The state is reloaded from a snapshot after
 * every row, so each test also verifies that snapshots store what it depends on.
 */
class SqlLogRowTests {

	private static final long NOW = 1_800_000_000_000L;

	private static final long MICROS = NOW * 1000;

	private ClusterState state = ClusterState.empty("test", DefaultLimits.limits());

	private long index;

	@ParameterizedTest
	@CsvSource({ "5, 5, 0", "0, 0, 0", "-60000, 0, 0", "-60001, 0, -60001", "3600000, 3600000, 0" })
	void logTimeFollowsTheRowsAndNeverDecreases(long clockStep, long logTimeStep, long offset) {
		row(NOW);
		row(NOW + clockStep);
		assertThat(this.state.timeMillis()).isEqualTo(NOW + logTimeStep);
		assertThat(this.state.wallOffsetMillis()).isEqualTo(offset);
	}

	@Test
	void logTimeAndRevisionsKeepAdvancingAfterTheClockHasFallenBack() {
		row(NOW);
		row(NOW - 3_600_000);
		row(NOW - 3_600_000 + 7, Commands.put("a", "1"));
		assertThat(this.state.timeMillis()).isEqualTo(NOW + 7);
		assertThat(this.state.revision()).isEqualTo(MICROS + 7_000);
	}

	@ParameterizedTest
	@CsvSource({ "1, 3600000, 0", "2, 3600000, 3600000", "2, 60001, 60001", "2, 60000, 0" })
	void forwardStepOfTheClockPostponesOnlyTheExpiryOfSessions(int level, long step, long postponed) {
		String bucket = Keys.BUCKETS + "shop/a";
		List<String> sessions = List.of(Keys.HTTP_SESSIONS + "shop/a", Keys.PRINCIPALS + "shop/ann/a",
				Keys.HTTP_SESSIONS + "shop/guest");
		assertThat(row(NOW, raiseLevel(level), putTransient(sessions.get(0), Quota.SESSIONS, 1),
				putTransient(sessions.get(1), Quota.SESSIONS, 0),
				putTransient(sessions.get(2), Quota.ANONYMOUS_SESSIONS, 1), putTransient(bucket, Quota.RATE_LIMITS, 1)))
			.noneMatch(Reply::hasFailure);
		row(NOW + step);
		assertThat(sessions).extracting((key) -> this.state.get(key).getExpiresAtMillis())
			.containsOnly(NOW + 1_800_000 + postponed);
		assertThat(this.state.get(bucket).getExpiresAtMillis()).isEqualTo(NOW + 1_800_000);
	}

	@ParameterizedTest
	@CsvSource({ "1, 65536", "2, 1048576" })
	void sizeLimitOfASessionDependsOnTheFormatLevel(int level, int limit) {
		String key = Keys.HTTP_SESSIONS + "shop/a";
		assertThat(row(NOW, raiseLevel(level), putTransient(key, Quota.SESSIONS, limit),
				putTransient(key, Quota.SESSIONS, limit + 1),
				putTransient(Keys.BUCKETS + "shop/a", Quota.RATE_LIMITS, 65_537)))
			.extracting((reply) -> reply.getFailure().getBound())
			.containsExactly(0L, 0L, (long) limit, 65_536L);
	}

	private static Command raiseLevel(int level) {
		Command.Builder command = Command.newBuilder();
		command.getConfigureBuilder().setFormatLevel(level);
		return command.build();
	}

	private static Command putTransient(String key, Quota quota, int bytes) {
		Command.Builder command = Commands.put(key, bytes).toBuilder().setReservedKeys(true);
		command.getPutBuilder().setQuota(quota).setTtlMillis(1_800_000);
		return command.build();
	}

	@Test
	void firstChangeOfARowReceivesTheTimeInMicroseconds() {
		List<Reply> replies = row(NOW, Commands.put("a", "1"), Commands.put("b", "1"));
		assertThat(replies).extracting(Reply::getRevision).containsExactly(MICROS, MICROS + 1);
		assertThat(this.state.get("a").getCreateRevision()).isEqualTo(MICROS);
		assertThat(this.state.get("a").getModRevision()).isEqualTo(MICROS);
		row(NOW, Commands.put("a", "2"));
		assertThat(row(NOW + 1, Commands.delete("a")).get(0).getDelete().getRevision()).isEqualTo(MICROS + 1000);
		assertThat(revisions()).containsExactly(MICROS, MICROS + 1, MICROS + 2, MICROS + 1000);
	}

	@Test
	void rowWithoutChangesKeepsTheRevision() {
		row(NOW, Commands.put("a", "1"));
		assertThat(row(NOW + 5, Commands.delete("missing"), Commands.grant())).extracting(Reply::getRevision)
			.containsOnly(MICROS);
		assertThat(this.state.revision()).isEqualTo(MICROS);
	}

	@Test
	void rejectedCommandLeavesNoRevisionBehind() {
		Command rejected = Commands.putAll(List.of("x", "y", ""), "1");
		assertThat(row(NOW, rejected).get(0).hasFailure()).isTrue();
		assertThat(this.state.revision()).isZero();
		row(NOW + 1, rejected, Commands.put("a", "1"), rejected, Commands.put("b", "1"));
		assertThat(revisions()).containsExactly(MICROS + 1000, MICROS + 1001);
	}

	@ParameterizedTest
	@CsvSource({ "0", "3600000" })
	void revisionsAndLeaseIdsAreNotReissuedAfterARestoreOfTheDatabase(long logTimeBehindClock) {
		this.state = ClusterStateMachine
			.apply(this.state, Commands.batch().toBuilder().setWallOffsetMillis(logTimeBehindClock).build())
			.state()
			.restored(1, NOW);
		ClusterState dump = this.state;
		Reply lost = row(NOW + 1, Commands.put("a", "1"), Commands.grant()).get(1);
		this.state = dump;
		Reply next = row(NOW + 2, Commands.put("a", "1"), Commands.grant()).get(1);
		assertThat(next.getRevision()).isGreaterThan(lost.getRevision());
		assertThat(next.getLease().getId()).isGreaterThan(lost.getLease().getId());
		assertThat(this.state.hasLeaseEnded(lost.getLease().getId())).isTrue();
	}

	@Test
	void numbersStayExactInJsonEvenIfTheClockIsFarAhead() {
		Reply reply = row(Long.MAX_VALUE / 2, Commands.put("a", "1"), Commands.grant()).get(1);
		assertThat(reply.getRevision()).isBetween(MICROS, 1L << 53);
		assertThat(reply.getLease().getId()).isBetween(MICROS, 1L << 53);
	}

	// Row 2 grants the lease, and row 5 contains the mark.
	@ParameterizedTest
	@CsvSource({ "0, 1, false", "0, 2, true", "3, 2, false", "3, 3, true", "3, 4, true", "5, 4, false" })
	void leaseIsMarkedUnlessItWasGrantedOrRenewedAfterTheDecision(long renewedIn, long decidedAt, boolean marked) {
		row(NOW);
		long lease = grant();
		for (long next = 3; next <= 5; next++) {
			row(NOW, (next == renewedIn) ? List.of(lease) : List.of(),
					(next == 5) ? List.of(mark(lease, decidedAt)) : List.of());
		}
		assertThat(this.state.isLeaseMarked(lease)).isEqualTo(marked);
		row(NOW, expire(lease));
		assertThat(this.state.hasLeaseEnded(lease)).isEqualTo(marked);
	}

	@Test
	void markedLeaseCannotBeRenewedAndKeepsItsEntriesUntilItExpires() {
		long lease = grant();
		row(NOW, attach("a", lease, false), attach("b", lease, false));
		row(NOW, mark(lease, this.index));
		row(NOW, List.of(lease), List.of(mark(lease, 0), Commands.delete("b")));
		assertThat(this.state.isLeaseMarked(lease)).isTrue();
		assertThat(this.state.get("a")).isNotNull();
		row(NOW, expire(lease));
		assertThat(this.state.get("a")).isNull();
		assertThat(this.state.isLeaseMarked(lease)).isFalse();
	}

	@Test
	void markedLeaseAcceptsNoEntriesButItsEntriesCanStillBeUpdated() {
		long lease = grant();
		row(NOW, attach("a", lease, false), mark(lease, this.index));
		List<Reply> replies = row(NOW, attach("b", lease, false), attach("b", lease, true), attach("a", 0, true));
		assertThat(replies.subList(0, 2)).extracting((reply) -> reply.getFailure().getCode())
			.containsOnly(Failure.Code.LEASE_NOT_FOUND);
		assertThat(this.state.get("a").getVersion()).isEqualTo(2);
	}

	@Test
	void markedSessionStillDeduplicatesCommands() {
		long session = row(NOW, Commands.openSession()).get(0).getLease().getId();
		Command put = Commands.in(session, 1, Commands.put("a", "1"));
		Reply first = row(NOW, put, mark(session, this.index)).get(0);
		assertThat(this.state.isLeaseMarked(session)).isTrue();
		assertThat(row(NOW + 1, put)).containsExactly(first);
	}

	@Test
	void unknownLeasesAreIgnored() {
		assertThat(row(NOW, List.of(7L), List.of(mark(7, 1), expire(7)))).allMatch(Reply::hasDone);
		assertThat(this.state.leaseCount()).isZero();
	}

	@Test
	void raftLogRejectsAMarkAsOlderReleasesDo() {
		Applied applied = ClusterStateMachine.apply(Commands.applied(Commands.grant()),
				Commands.batch(mark(1, 1), Command.getDefaultInstance()));
		assertThat(applied.replies().get(0)).isEqualTo(applied.replies().get(1));
		assertThat(applied.state().isLeaseMarked(1)).isFalse();
	}

	@Test
	void backupOmitsAChangeFeedThatSkipsRevisions() {
		row(NOW, Commands.put("a", "1"));
		ClusterState backup = Snapshots.reloaded(this.state.forBackup());
		assertThat(backup.feedSize()).isZero();
		assertThat(backup.revision()).isEqualTo(MICROS);
		assertThat(backup.get("a")).isNotNull();
		assertThat(Commands.applied(Commands.put("a", "1")).forBackup().feedSize()).isOne();
	}

	private long grant() {
		return row(NOW, Commands.grant()).get(0).getLease().getId();
	}

	private List<Reply> row(long timeMillis, Command... commands) {
		return row(timeMillis, List.of(), List.of(commands));
	}

	private List<Reply> row(long timeMillis, List<Long> renewals, List<Command> commands) {
		Applied applied = ClusterStateMachine.applyRow(this.state, ++this.index, timeMillis, renewals, commands);
		assertThat(applied.faults()).isEmpty();
		this.state = Snapshots.reloaded(applied.state());
		return applied.replies();
	}

	private List<Long> revisions() {
		FeedRequest all = FeedRequest.newBuilder().addPrefixes("").build();
		return this.state.feed(all, 1, 100, 10_000).getItemsList().stream().map(FeedItem::getRevision).toList();
	}

	private static Command attach(String key, long lease, boolean keepLease) {
		Command.Builder command = Commands.put(key, "1").toBuilder();
		command.getPutBuilder().setLeaseId(lease).setKeepLease(keepLease);
		return command.build();
	}

	private static Command mark(long lease, long decidedAt) {
		return Command.newBuilder()
			.setLeaseMark(LeaseMark.newBuilder().addLeaseIds(lease).setDecidedAt(decidedAt))
			.build();
	}

	private static Command expire(long lease) {
		return Command.newBuilder().setLeaseExpire(LeaseExpire.newBuilder().addLeaseIds(lease)).build();
	}

}
