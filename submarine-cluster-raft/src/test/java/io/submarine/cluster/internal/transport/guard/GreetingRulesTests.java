package io.submarine.cluster.internal.transport.guard;

import java.util.List;

import com.google.protobuf.InvalidProtocolBufferException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.submarine.cluster.fuzz.Fuzz;
import io.submarine.cluster.internal.protocol.Greeting;
import io.submarine.cluster.internal.protocol.GreetingReply;
import io.submarine.cluster.internal.protocol.GreetingReply.Verdict;
import io.submarine.cluster.internal.security.Identity;

import static org.assertj.core.api.Assertions.assertThat;

class GreetingRulesTests {

	private static final Identity CALLER = new Identity("shop", "b:1", true);

	private final GreetingRules rules = new GreetingRules("shop", "test", () -> "a:1", "c:1"::equals);

	private final Greeting.Builder greeting = Greeting.newBuilder()
		.setOldestVersion(1)
		.setNewestVersion(1)
		.setCluster("shop")
		.setMember("b:1")
		.setServer(true)
		.setDestination("a:1")
		.setEnvironment("test");

	@Test
	void laterReleaseThatStillHasThisVersionIsAccepted() {
		assertThat(judge(this.greeting.setNewestVersion(7))).returns(Verdict.ACCEPTED, GreetingReply::getVerdict)
			.returns(1, GreetingReply::getVersion);
	}

	@ParameterizedTest
	@CsvSource({ "2, 7", "0, 0" })
	void releaseWithoutACommonVersionIsToldHowToUpgrade(int oldest, int newest) {
		GreetingReply reply = judge(this.greeting.setOldestVersion(oldest).setNewestVersion(newest));
		assertThat(reply.getVerdict()).isEqualTo(Verdict.INCOMPATIBLE);
		assertThat(reply.getMessage()).contains("versions 1 to 1", oldest + " to " + newest, "stop all instances");
	}

	@Test
	void callerOfAnotherEnvironmentIsToldBothNames() {
		GreetingReply reply = judge(this.greeting.clearEnvironment());
		assertThat(reply.getVerdict()).isEqualTo(Verdict.INCOMPATIBLE);
		assertThat(reply.getMessage()).contains("environment 'test'", "no environment");
	}

	@ParameterizedTest
	@CsvSource({ "true, alias:1, WRONG_SERVER", "false, alias:1, ACCEPTED", "false, c:1, WRONG_SERVER" })
	void onlyAClientMayUseAnAlias(boolean server, String destination, Verdict verdict) {
		assertThat(judge(this.greeting.setServer(server).setDestination(destination)).getVerdict()).isEqualTo(verdict);
	}

	@Test
	void corruptGreetingIsAcceptedOnlyForTheAuthenticatedIdentity() {
		Fuzz.run(List.of(this.greeting.build().toByteArray()), (input) -> {
			Greeting corrupt;
			try {
				corrupt = Greeting.parseFrom(input);
			}
			catch (InvalidProtocolBufferException ex) {
				return;
			}
			if (this.rules.judge(corrupt, CALLER::equals).getVerdict() == Verdict.ACCEPTED) {
				assertThat(new Identity(corrupt.getCluster(), corrupt.getMember(), corrupt.getServer()))
					.isEqualTo(CALLER);
				assertThat(corrupt.getEnvironment()).isEqualTo("test");
			}
		});
	}

	private GreetingReply judge(Greeting.Builder sent) {
		return this.rules.judge(sent.build(), (identity) -> true);
	}

}
