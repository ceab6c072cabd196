package io.submarine.cluster.internal.member;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.protobuf.ByteString;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.client.lease.LeaseCommands;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Delete;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.mockito.AdditionalAnswers;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;

@ExtendWith(OutputCaptureExtension.class)
class MemberRegistrationTests extends RegistrationFixture {

	@Test
	void memberStoresItsRecordWithADedicatedLeaseAndSendsHeartbeats() {
		MemberRegistration registration = started(registration());
		assertThat(stored()).isEqualTo(this.fields);
		assertThat(registration.leaseId()).isEqualTo(holder()).isPositive();
		assertThat(this.client.state().leaseTtlMillis(holder())).isEqualTo(SETTINGS.timeout().toMillis());
		assertThat(registration.isRegistered()).isTrue();
		await().until(() -> this.client.beats().size() > 3);
		assertThat(this.client.beats()).allSatisfy((beat) -> {
			assertThat(beat.getKey()).isEqualTo(KEY);
			assertThat(beat.getLeaseId()).isEqualTo(holder());
			assertThat(beat.getIntervalMillis()).isEqualTo(20);
		});
		assertThat(this.notifications).containsExactly("registered " + holder());
	}

	@Test
	void registrationIsRetriedAfterAnError() {
		ClusterClient failing = mock(ClusterClient.class, AdditionalAnswers.delegatesTo(this.client));
		doThrow(new OutOfMemoryError("of the test")).doAnswer(AdditionalAnswers.delegatesTo(this.client))
			.when(failing)
			.write(any(), any(), any());
		MemberRegistration registration = new MemberRegistration(failing, this::fields, SETTINGS, NO_USAGE,
				(lease, replaced) -> {
				});
		this.all.add(registration);
		assertThat(started(registration).isRegistered()).isTrue();
	}

	@Test
	void memberExpelledWhileAliveRegistersAgainWithAllFields() {
		MemberRegistration registration = started(registration());
		long first = registration.leaseId();
		this.client.expire(first);
		await().until(() -> holder() > first);
		assertThat(stored()).isEqualTo(this.fields);
		await().until(() -> registration.leaseId() == holder());
		await().until(() -> this.notifications.size() == 3);
		assertThat(this.notifications).containsExactly("registered " + first, "lost " + first,
				"registered " + holder());
	}

	@Test
	void deletedRecordIsWrittenAgainUnderTheSameLease() {
		long lease = started(registration()).leaseId();
		this.client
			.apply(Command.newBuilder().setReservedKeys(true).setDelete(Delete.newBuilder().setKey(KEY)).build());
		await().until(() -> holder() == lease);
		assertThat(stored()).isEqualTo(this.fields);
		assertThat(this.notifications).containsExactly("registered " + lease);
	}

	@Test
	void changedFieldsAreWrittenUnderTheSameLease() {
		MemberRegistration registration = started(registration());
		long lease = holder();
		this.fields = "{\"INTP_TSERVER_PORT\":2}";
		registration.refresh();
		await().until(() -> this.fields.equals(stored()));
		assertThat(holder()).isEqualTo(lease);
		assertThat(this.notifications).containsExactly("registered " + lease);
	}

	@Test
	void newInstanceReplacesAnOlderInstanceWithTheSameMemberId(CapturedOutput output) {
		MemberRegistration older = started(registration());
		long olderLease = older.leaseId();
		MemberRegistration newer = started(registration());
		await().until(() -> this.notifications.contains("replaced " + olderLease));
		assertThat(holder()).isEqualTo(newer.leaseId());
		assertThat(older.isRegistered()).isFalse();
		assertThat(output).contains("Another instance has registered as '" + KEY + "'")
			.contains("with lease " + newer.leaseId() + ". This instance had lease " + olderLease
					+ " and will not rejoin");
		await().until(() -> this.client.state().leaseTtlMillis(olderLease) == 0);
		older.refresh();
		older.close(LIMIT);
		assertThat(holder()).isEqualTo(newer.leaseId());
		int beats = this.client.beats().size();
		await().until(() -> this.client.beats().size() > beats + 5);
		assertThat(newer.isRegistered()).isTrue();
	}

	@Test
	void expelledInstanceDoesNotReclaimItsMemberIdFromANewerInstance() {
		MemberRegistration older = started(registration());
		long olderLease = older.leaseId();
		this.client.beforeApply((command) -> {
			if (command.hasLeaseGrant()) {
				this.client.beforeApply(null);
				registerAnother();
			}
		});
		this.client.expire(olderLease);
		await().until(() -> this.notifications.size() == 3);
		assertThat(this.notifications).containsExactly("registered " + olderLease, "lost " + olderLease,
				"replaced " + (holder() + 1));
		assertThat(older.isRegistered()).isFalse();
		long other = holder();
		older.refresh();
		older.close(LIMIT);
		assertThat(holder()).isEqualTo(other);
	}

	/** Simulates a newly started instance that registers with the same member ID. */
	private void registerAnother() {
		long lease = this.client.apply(LeaseCommands.grant(Duration.ofMinutes(1))).getLease().getId();
		this.client.apply(MemberCommands.register(fields(), lease, lease));
	}

	@Test
	void initialRegistrationFailsWhenANewerInstanceRegistersTheSameIdFirst() {
		MemberRegistration older = registration();
		AtomicInteger grants = new AtomicInteger();
		CompletableFuture<MemberRegistration> other = new CompletableFuture<>();
		this.client.beforeApply((command) -> {
			if (command.hasTransaction() && grants.incrementAndGet() == 1) {
				// Another process is granted a newer lease, and is first to write.
				this.client.beforeApply(null);
				registerAnother();
				other.complete(null);
			}
		});
		assertThatThrownBy(() -> older.start().toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join())
			.hasCauseInstanceOf(IllegalStateException.class)
			.hasMessageContaining("will not rejoin");
		assertThat(other).isCompleted();
	}

	@Test
	void memberDoesNotMistakeItsOwnRecordForAReplacementAfterALostResponse() {
		MemberRegistration registration = started(registration());
		long first = registration.leaseId();
		AtomicInteger lost = new AtomicInteger();
		this.client.beforeApply((command) -> {
			if (command.hasTransaction() && lost.incrementAndGet() == 1) {
				this.client.beforeApply(null);
				this.client.apply(command);
				throw new OutcomeUnknownException("register may be applied", null, null);
			}
		});
		this.client.expire(first);
		await().until(() -> registration.leaseId() > first);
		assertThat(lost).hasValue(1);
		assertThat(holder()).isEqualTo(registration.leaseId());
		assertThat(this.notifications).noneMatch((news) -> news.startsWith("replaced"));
	}

	@Test
	void registrationIsRetriedUntilThereIsAQuorum() {
		for (int i = 0; i < 5; i++) {
			this.client.failNext(() -> new NotAppliedException(Reason.NO_QUORUM, "no leader", null));
		}
		started(registration());
		assertThat(stored()).isEqualTo(this.fields);
	}

	@Test
	void registrationWarnsOnceAndIsRetriedWhenTheRecordSupplierThrows(CapturedOutput output) {
		AtomicInteger asked = new AtomicInteger();
		started(registration(() -> {
			if (asked.incrementAndGet() < 3) {
				throw new IllegalStateException("not yet");
			}
			return fields();
		}, NO_USAGE));
		assertThat(stored()).isEqualTo(this.fields);
		assertThat(output).containsOnlyOnce("Cannot create the member record");
	}

	@Test
	void recordSupplierThatFailsAgainAfterARecoveryCausesAnotherWarning(CapturedOutput output) {
		AtomicInteger asked = new AtomicInteger();
		MemberRegistration registration = started(registration(() -> {
			int call = asked.incrementAndGet();
			if (call == 1 || call == 3) {
				throw new IllegalStateException("failure of call " + call);
			}
			return fields();
		}, NO_USAGE));
		registration.refresh();
		await().until(() -> asked.get() > 3);
		assertThat(output.getAll().lines().filter((line) -> line.contains("Cannot create the member record")))
			.hasSize(2);
	}

	@Test
	void recordSupplierRunsOnTheServicePoolRatherThanTheWatchPool() {
		List<String> threads = new CopyOnWriteArrayList<>();
		started(registration(() -> {
			threads.add(Thread.currentThread().getName());
			return fields();
		}, NO_USAGE));
		assertThat(threads).isNotEmpty().allMatch((name) -> name.startsWith(StateMachineClient.CALLBACK + "any"));
	}

	@Test
	void refreshThatChangesTheMemberKeyIsRejected(CapturedOutput output) {
		AtomicInteger asked = new AtomicInteger();
		MemberRegistration registration = started(registration(
				() -> new MemberRecord(KEY + ((asked.getAndIncrement() == 1) ? "x" : ""), ByteString.EMPTY, null),
				NO_USAGE));
		registration.refresh();
		await().until(() -> asked.get() > 2);
		assertThat(output).contains("The key of a member cannot change from '" + KEY + "' to '" + KEY + "x'");
		assertThat(this.client.state().get(KEY + "x")).isNull();
	}

	@Test
	void refreshBeforeStartDoesNotRegisterTheMember() {
		MemberRegistration registration = registration();
		registration.refresh();
		started(registration());
		assertThat(this.client.state().leaseIds()).hasSize(1);
		assertThat(registration.leaseId()).isZero();
	}

	@Test
	void registrationCannotBeStartedTwiceOrAfterClose() {
		MemberRegistration registration = started(registration());
		assertThatIllegalStateException().isThrownBy(registration::start);
		MemberRegistration closed = registration();
		closed.close(LIMIT);
		assertThatIllegalStateException().isThrownBy(closed::start);
	}

	@Test
	void listenerThatThrowsIsLogged(CapturedOutput output) {
		MemberRegistration registration = new MemberRegistration(this.client, this::fields, SETTINGS, NO_USAGE,
				new MemberRegistration.Listener() {

					@Override
					public void registered(long leaseId) {
						throw new IllegalStateException("cannot cope");
					}

					@Override
					public void lost(long leaseId, boolean replaced) {
					}

				});
		this.all.add(registration);
		started(registration);
		await().until(() -> output.getOut().contains("cannot cope"));
	}

	@Test
	void recordWithAnInvalidMemberKeyIsRejected() {
		assertThatIllegalArgumentException().isThrownBy(() -> new MemberRecord("notes/7", ByteString.EMPTY, null))
			.withMessageContaining("'notes/7' is not a valid member key");
	}

}
