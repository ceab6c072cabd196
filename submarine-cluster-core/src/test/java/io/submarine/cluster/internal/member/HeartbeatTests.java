package io.submarine.cluster.internal.member;

import java.nio.charset.StandardCharsets;
import java.time.Duration;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class HeartbeatTests extends RegistrationFixture {

	@Test
	void heartbeatsDoNotModifyTheReplicatedState() {
		started(registration());
		var before = this.client.state();
		int beats = this.client.beats().size();
		await().until(() -> this.client.beats().size() > beats + 10);
		assertThat(this.client.state()).isSameAs(before);
	}

	@Test
	void heartbeatsContinueWhenSamplingResourceUsageFails() {
		started(registration(this::fields, () -> {
			throw new IllegalStateException("no such file");
		}));
		await().until(() -> this.client.beats().size() > 5);
		assertThat(this.client.beats()).allMatch((beat) -> beat.getUsage().isEmpty());
	}

	@Test
	void heartbeatsIncludeTheResourceUsage() {
		started(registration(this::fields, () -> "{}".getBytes(StandardCharsets.UTF_8)));
		await().until(() -> !this.client.beats().isEmpty());
		assertThat(this.client.beats()).allMatch((beat) -> beat.getUsage().toStringUtf8().equals("{}"));
	}

	@Test
	void heartbeatsContinueAfterFailuresWithoutLosingTheRegistration() {
		started(registration());
		for (int i = 0; i < 10; i++) {
			this.client.failNext(() -> new NotAppliedException(Reason.NO_QUORUM, "no leader", null));
		}
		int beats = this.client.beats().size();
		await().until(() -> this.client.beats().size() > beats + 15);
		assertThat(this.notifications).hasSize(1);
	}

	@Test
	void memberReportsItselfAsNotRegisteredWhenHeartbeatsGetNoResponse() {
		HeartbeatSettings brief = new HeartbeatSettings(Duration.ofMillis(20), Duration.ofMillis(200), LIMIT);
		MemberRegistration registration = new MemberRegistration(this.client, this::fields, brief, NO_USAGE,
				(lease, replaced) -> {
				});
		this.all.add(registration);
		started(registration);
		this.client.fallSilent(true);
		await().until(() -> !registration.isRegistered());
		assertThat(registration.leaseId()).isPositive();
	}

}
