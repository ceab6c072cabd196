package io.submarine.cluster.internal.member;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@ExtendWith(OutputCaptureExtension.class)
class MemberDeregistrationTests extends RegistrationFixture {

	@Test
	void deregisteringRevokesTheLeaseAndDeletesTheMemberRecord() {
		MemberRegistration registration = started(registration());
		long lease = registration.leaseId();
		registration.close(LIMIT);
		registration.close(LIMIT);
		assertThat(stored()).isNull();
		assertThat(this.client.state().leaseTtlMillis(lease)).isZero();
		assertThat(registration.isRegistered()).isFalse();
		assertThat(this.notifications).containsExactly("registered " + lease);
		assertThat(threads()).isEmpty();
	}

	@Test
	void deregisteringTimesOutAndIsLoggedWhenTheClusterIsUnresponsive(CapturedOutput output) {
		MemberRegistration registration = started(registration());
		this.client.fallSilent(true);
		long begin = System.nanoTime();
		registration.close(Duration.ofMillis(100));
		assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(3));
		assertThat(output).containsPattern(
				"did not confirm the deregistration of this member\\. .+ removes it 60 s after .+ Cause: .+");
		assertThat(threads()).isEmpty();
	}

	@Test
	void closingDuringRegistrationLeavesNoLeaseOrMemberRecord() {
		MemberRegistration registration = registration();
		CompletableFuture<Void> closed = new CompletableFuture<>();
		this.client.beforeApply((command) -> {
			if (command.hasLeaseGrant()) {
				this.client.beforeApply(null);
				Thread leaving = new Thread(() -> {
					registration.close(LIMIT);
					closed.complete(null);
				});
				leaving.start();
				// The thread enters a timed wait only after it has started to deregister.
				Awaitility.await().until(() -> leaving.getState() == Thread.State.TIMED_WAITING);
			}
		});
		assertThatThrownBy(() -> registration.start().toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join())
			.hasMessageContaining("left the cluster before it was registered");
		closed.orTimeout(20, TimeUnit.SECONDS).join();
		assertThat(stored()).isNull();
		assertThat(this.client.state().leaseIds()).isEmpty();
	}

	private static List<String> threads() {
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.map(Thread::getName)
			.filter((name) -> name.startsWith("cluster-registration-"))
			.toList();
	}

}
