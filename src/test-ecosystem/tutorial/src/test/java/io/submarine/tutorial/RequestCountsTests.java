package io.submarine.tutorial;

import java.util.List;

import io.submarine.tutorial.RequestCounts.Outcome;
import io.submarine.tutorial.RequestCounts.Request;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class RequestCountsTests {

	@Test
	void killExcusesOnlyAMissingResponse() {
		assertThat(Outcome.of(Outcome.NO_RESPONSE, true, false)).isEqualTo(Outcome.INTERRUPTED);
		assertThat(Outcome.of(Outcome.NO_RESPONSE, false, false)).isEqualTo(Outcome.FAILED);
		assertThat(Outcome.of(503, true, false)).isEqualTo(Outcome.FAILED);
	}

	@Test
	void databaseOutageExcusesAnErrorButNotALogoutOrAnUnavailableSession() {
		assertThat(Outcome.of(500, false, true)).isEqualTo(Outcome.INTERRUPTED);
		assertThat(Outcome.of(503, false, true)).isEqualTo(Outcome.FAILED);
		assertThat(Outcome.of(302, false, true)).isEqualTo(Outcome.LOGGED_OUT);
	}

	@Test
	void outageLastsUntilTheNextRequestIsRouted() {
		List<Request> inOrderOfCompletion = List.of(new Request(10, 10, Outcome.NO_REPLICA),
				new Request(0, 15, Outcome.INTERRUPTED), new Request(20, 20, Outcome.NO_REPLICA),
				new Request(40, 41, Outcome.FAILED), new Request(50, 50, Outcome.NO_REPLICA),
				new Request(60, 61, Outcome.SUCCEEDED));
		assertThat(RequestCounts.of(inOrderOfCompletion)).isEqualTo(new RequestCounts(1, 1, 1, 3, 0, 30, 15));
	}

}
