package io.submarine.cluster.internal.member;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import io.submarine.cluster.internal.protocol.Put;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the registration of a process that a server launched while holding a lock (the
 * launch lock).
 */
class RegistrationUnderLockTests {

	private static final String KEY = "_cluster/interpreters/python-1";

	private final StateMachineClient client = new StateMachineClient();

	private final List<MemberRegistration> all = new CopyOnWriteArrayList<>();

	@AfterEach
	void stop() {
		this.all.forEach((registration) -> registration.close(Duration.ofMillis(500)));
		this.client.stop();
	}

	private long lease() {
		return this.client
			.apply(Command.newBuilder().setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(3_600_000)).build())
			.getLease()
			.getId();
	}

	private String lock(long lease) {
		String key = "_cluster/locks/interpreter/python-1/!" + lease + "-1";
		this.client.apply(Command.newBuilder()
			.setReservedKeys(true)
			.setPut(Put.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8("{}")).setLeaseId(lease))
			.build());
		return key;
	}

	private MemberRegistration registration(String key) {
		MemberRecord record = new MemberRecord(KEY, ByteString.copyFromUtf8("{}"), key);
		MemberRegistration registration = new MemberRegistration(this.client, () -> record,
				new HeartbeatSettings(Duration.ofMillis(20), Duration.ofMinutes(1), Duration.ofSeconds(5)),
				() -> new byte[0], (lease, replaced) -> {
				});
		this.all.add(registration);
		return registration;
	}

	private static void start(MemberRegistration registration) {
		registration.start().toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
	}

	@Test
	void onlyOneProcessCanRegisterWithTheSameLaunchLock() {
		String key = lock(lease());
		MemberRegistration registration = registration(key);
		start(registration);
		assertThat(registration(key).start().toCompletableFuture()).failsWithin(Duration.ofSeconds(20));
		assertThat(this.client.state().get(KEY).getLeaseId()).isEqualTo(registration.leaseId());
	}

	@Test
	void registrationFailsWhenTheLaunchLockHasExpired() {
		long starter = lease();
		String key = lock(starter);
		this.client.expire(starter);
		MemberRegistration registration = registration(key);
		assertThat(registration.start().toCompletableFuture()).failsWithin(Duration.ofSeconds(20))
			.withThrowableThat()
			.withMessageContaining("The attempt to start this process was abandoned");
		assertThat(this.client.state().get(KEY)).isNull();
		assertThat(registration.leaseId()).isZero();
	}

	@Test
	void processWithAnExpiredLaunchLockCannotReplaceTheCurrentMember() {
		long dead = lease();
		String first = lock(dead);
		this.client.expire(dead);
		String second = lock(lease());
		MemberRegistration late = registration(first);
		assertThat(late.start().toCompletableFuture()).failsWithin(Duration.ofSeconds(20));
		MemberRegistration right = registration(second);
		start(right);
		assertThat(registration(first).start().toCompletableFuture()).failsWithin(Duration.ofSeconds(20));
		assertThat(this.client.state().get(KEY).getLeaseId()).isEqualTo(right.leaseId());
		assertThat(right.isRegistered()).isTrue();
	}

	@Test
	void lostRegistrationResponseIsNotMistakenForALostLaunchLock() {
		String key = lock(lease());
		this.client.beforeApply((command) -> {
			if (command.hasTransaction()) {
				this.client.beforeApply(null);
				this.client.apply(command);
				throw new OutcomeUnknownException("register may be applied", null, null);
			}
		});
		MemberRegistration registration = registration(key);
		start(registration);
		assertThat(this.client.state().get(KEY).getLeaseId()).isEqualTo(registration.leaseId());
	}

	@Test
	void expelledProcessRegistersAgainEvenAfterItsLaunchLockHasExpired() {
		long starter = lease();
		MemberRegistration registration = registration(lock(starter));
		start(registration);
		this.client.expire(starter);
		long first = registration.leaseId();
		this.client.expire(first);
		await().until(() -> registration.leaseId() > first);
		assertThat(this.client.state().get(KEY).getLeaseId()).isEqualTo(registration.leaseId());
	}

	@Test
	void memberCanRegisterAgainAfterItsStartupLockHasExpiredUnlessItWasReplaced() {
		long starter = lease();
		String key = lock(starter);
		MemberRegistration first = registration(key);
		start(first);
		this.client.expire(starter);
		first.close(Duration.ofSeconds(20));

		MemberRegistration again = registration(key);
		again.continueAfter(first);
		start(again);
		assertThat(this.client.state().get(KEY).getLeaseId()).isEqualTo(again.leaseId());
		again.close(Duration.ofSeconds(20));

		MemberRegistration successor = registration(lock(lease()));
		start(successor);
		MemberRegistration late = registration(key);
		late.continueAfter(again);
		assertThat(late.start().toCompletableFuture()).failsWithin(Duration.ofSeconds(20));
		assertThat(this.client.state().get(KEY).getLeaseId()).isEqualTo(successor.leaseId());
	}

}
