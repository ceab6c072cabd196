package io.submarine.cluster.internal.database;

import java.util.List;

import io.submarine.cluster.ServerAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class TakeoverRulesTests {

	private static final LogPosition END = new LogPosition(5, 2, 100);

	@ParameterizedTest(name = "{0}")
	@CsvSource(textBlock = """
			all conditions hold,                    5, true,  false, true,      0, 100, CONTINUE
			all leases and locks have expired,      5, true,  false, true,  36000, 100, CONTINUE
			the row names a later data set,         6, true,  false, true,      0, 100, WAIT
			a quorum exists without this voter,     5, false, false, true,      0, 100, WAIT
			the server is the only voter,           5, true,  true,  true,      0, 100, WAIT
			a backup is ahead of the log,           5, true,  false, true,      0, 101, WAIT
			the log may be an old copy,             5, true,  false, false, 35999, 100, WAIT
			one of two voters returns alone,        5, true,  false, false, 36000, 100, COMPLETE
			one of three voters has lost its peers, 5, false, false, true,  35999, 100, WAIT
			that voter has waited for the lease,    5, false, false, true,  36000, 100, POSSIBLE_LOSS
			""")
	void survivorContinuesWithoutAWaitOnlyIfAllSafetyConditionsHold(String situation, long dataSet,
			boolean inEveryQuorum, boolean onlyVoter, boolean caughtUp, long idleMillis, long backupIndex,
			TakeoverRules.Verdict expected) {
		Tables tables = new Tables(row(dataSet, idleMillis), List.of(), new LogPosition(5, 2, backupIndex));
		assertThat(
				TakeoverRules.judge(tables, new LocalLog(END, inEveryQuorum, onlyVoter, caughtUp, 1, List.of()), false))
			.as(situation)
			.isEqualTo(expected);
	}

	@ParameterizedTest
	@CsvSource({ "5, DEFER", "4, POSSIBLE_LOSS" })
	void instanceYieldsToAPeerWithANewerLogUnlessThatLogBelongsToAnotherDatabase(long dataSet,
			TakeoverRules.Verdict expected) {
		InstanceRow other = new InstanceRow(1, new ServerAddress("other", 1), "other", 1, END, ExpiryReport.NONE, null);
		assertThat(TakeoverRules.judge(new Tables(row(dataSet, 36_000), List.of(other), LogPosition.NONE),
				LocalLog.EMPTY, false))
			.isEqualTo(expected);
	}

	@ParameterizedTest(name = "{0}")
	@CsvSource({ "a second voter confirms the log, 2, 5, 30000, false, false, COMPLETE",
			"the other instance is no voter, 4, 5, 30000, false, false, POSSIBLE_LOSS",
			"the report is this server's own, 1, 5, 30000, false, false, POSSIBLE_LOSS",
			"the other log belongs to an earlier data set, 2, 4, 30000, false, false, POSSIBLE_LOSS",
			"the other log was read during the lease, 2, 5, 29999, false, false, POSSIBLE_LOSS",
			"a lease was renewed after the report, 2, 5, 30000, true, false, POSSIBLE_LOSS",
			"only one half of a joint configuration confirms, 2, 5, 30000, false, true, POSSIBLE_LOSS" })
	void dataLossIsRuledOutOnlyIfAQuorumReportedItsLogPositionsAfterLeaseExpiry(String situation, int otherId,
			long otherDataSet, long reportedAtMillis, boolean renewed, boolean joint, TakeoverRules.Verdict expected) {
		List<List<Integer>> voters = joint ? List.of(List.of(1, 2, 3), List.of(1, 2, 3, 4)) : List.of(List.of(1, 2, 3));
		LogPosition position = new LogPosition(otherDataSet, 2, 99);
		ExpiryReport report = ExpiryReport.of(new Tables(row(5, 0).withIdleTime(reportedAtMillis), List.of(), null),
				new LocalLog(position, false, false, false, otherId, voters));
		InstanceRow other = new InstanceRow(1, new ServerAddress("other", 1), "other", 1, position, report, null);
		Tables tables = new Tables(renewed ? row(5, 36_000) : row(5, 0).withIdleTime(36_000), List.of(other),
				LogPosition.NONE);
		assertThat(TakeoverRules.judge(tables, new LocalLog(END, false, false, false, 1, voters), false)).as(situation)
			.isEqualTo(expected);
	}

	@Test
	void logPositionsKeepTheirSortOrderWhenFormattedAsStrings() {
		List<LogPosition> positions = List.of(LogPosition.NONE, new LogPosition(5, 2, 99), END,
				new LogPosition(5, 10, 1), new LogPosition(Long.MAX_VALUE, 1, 1));
		assertThat(positions).isSorted();
		assertThat(positions.stream().map(LogPosition::toString).sorted().map(LogPosition::parse)).isEqualTo(positions);
	}

	private static ClusterRow row(long dataSet, long idleMillis) {
		return new ClusterRow(dataSet, 1, 30_000, 6_000, idleMillis, LogPosition.NONE, 0, "secret");
	}

}
