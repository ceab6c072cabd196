package io.submarine.cluster.internal.server.voters;

import java.time.Duration;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** All times are seconds since the start of the shutdown. */
class LastVoterLimitsTests {

	@ParameterizedTest
	@CsvSource(useHeadersInDisplayName = true, textBlock = """
			timeout, megabytes, work, copy, copy during work
			30,      0,         27,   6,    23
			30,      32,        25,   14,   21
			30,      64,        23,   19,   19
			30,      320,       7,    6,    6
			10,      0,         12,   6,    12
			10,      64,        12,   19,   19
			0,       0,         2,    6,    6
			60,      0,         57,   6,    53
			120,     256,       101,  70,   97
			""")
	void waitsLeaveTimeForTheFinalBackup(int timeout, long megabytes, int work, int copy, int copyDuringWork) {
		LastVoterLimits limits = new LastVoterLimits(Duration.ofSeconds(timeout), megabytes * 1_000_000);
		assertThat(limits.forWork()).hasSeconds(work);
		assertThat(limits.forCopy(false)).hasSeconds(copy);
		assertThat(limits.forCopy(true)).hasSeconds(copyDuringWork);
	}

}
