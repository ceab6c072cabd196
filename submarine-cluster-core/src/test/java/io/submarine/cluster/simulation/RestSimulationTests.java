package io.submarine.cluster.simulation;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Heartbeat;
import io.submarine.cluster.internal.protocol.KeepAlive;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.internal.protocol.MemberState;
import io.submarine.cluster.internal.protocol.MemberStatus;
import io.submarine.cluster.internal.protocol.MembersQuery;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.server.liveness.LogClock;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import io.submarine.cluster.testing.LogOnlyInReplay;
import io.submarine.cluster.testing.Seeds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

/**
 * Gives work to a resting server at random times. No other traffic causes ticks, so a
 * lost wake-up or a wrong deadline makes the work late.
 */
@Tag("simulation")
@ExtendWith(LogOnlyInReplay.class)
class RestSimulationTests {

	private static final String MEMBER = MemberKeys.PREFIXES.get(0) + "a";

	/** The delay that a server that never rests can also have. */
	private static final int LATE_MILLIS = 400;

	private SimulatedScheduler time;

	private RandomGenerator random;

	private SimulatedCluster cluster;

	private SimulatedRuntime server;

	@Test
	void restingServerIsPunctualAndTicksRarely() {
		List<Runnable> steps = List.of(this::expireLease, this::expireEntry, this::timeOutRead, this::trackMember);
		Seeds.forEach(Seeds.count(40),
				(seed) -> assertThatNoException().as("replay with -Dsimulation.seed=" + seed).isThrownBy(() -> {
					this.time = new SimulatedScheduler(seed);
					this.random = this.time.newRandom();
					this.cluster = new SimulatedCluster(this.time, (batch, applied) -> {
					});
					this.cluster.leaderMayRest = true;
					for (int i = 0; i < 6; i++) {
						pass(this.random.nextInt(100, 20_000));
						this.server = this.cluster.leader.runtime();
						steps.get(this.random.nextInt(steps.size())).run();
					}
				}));
	}

	private void expireLease() {
		int ttl = this.random.nextInt(300, 20_000);
		long lease = grant(ttl);
		while (this.random.nextBoolean()) {
			pass(this.random.nextInt(ttl));
			assertThat(this.server.renewAlone(KeepAlive.newBuilder().addLeaseIds(lease).build()).getTtlMillis(0))
				.isEqualTo(ttl);
		}
		expectAfter(ttl, "the lease expires", () -> this.server.state().hasLeaseEnded(lease));
	}

	private void expireEntry() {
		int ttl = this.random.nextInt(300, 20_000);
		write(Command.newBuilder().setPut(Put.newBuilder().setKey("key").setTtlMillis(ttl)));
		// The time to live starts before the write is committed.
		expectAfter(ttl - 10, "the entry expires", () -> this.server.state().get("key") == null);
	}

	private void timeOutRead() {
		int timeout = this.random.nextInt(1, 8_000);
		CompletableFuture<CallReply> reply = call(CallRequest.newBuilder()
			.setTimeoutMillis(timeout)
			.setQuery(Query.newBuilder().setMinRevision(Long.MAX_VALUE)));
		expectAfter(timeout, "the read times out", reply::isDone);
	}

	private void trackMember() {
		long lease = grant(20_000);
		write(Command.newBuilder().setReservedKeys(true).setPut(Put.newBuilder().setKey(MEMBER).setLeaseId(lease)));
		sendHeartbeats(lease, 4);
		int logEntries = this.cluster.log.size();
		long before = this.server.ticks;
		sendHeartbeats(lease, 10);
		assertThat(this.server.ticks - before).as("ticks in 30 seconds").isLessThan(15);
		assertThat(this.cluster.log.size()).as("log entries").isEqualTo(logEntries);
		assertThat(this.time.wallMillis() - member().getHeartbeatMillis()).as("age of the reported heartbeat")
			.isEqualTo(3_000);
		stepSystemClock(lease);
		// Shift the heartbeats against the ticks.
		heartbeat(lease);
		pass(this.random.nextInt(3_000));
		heartbeat(lease);
		pass(this.random.nextInt(3_000));
		int pause = this.random.nextInt(60_000);
		this.cluster.leader.scheduler.pause(Duration.ofMillis(pause));
		pass(pause + 2_000);
		assertThat(isSuspect()).as("suspect after a pause of the server").isFalse();
		heartbeat(lease);
		expectAfter(7_500, "the member becomes suspect", this::isSuspect);
		pass(this.random.nextInt(5_000));
		heartbeat(lease);
		expectAfter(0, "the member recovers", () -> !isSuspect());
		heartbeat(lease);
		expectAfter(20_000, "the member is removed", () -> this.server.state().get(MEMBER) == null);
	}

	private void stepSystemClock(long lease) {
		Duration step = Duration.ofHours(this.random.nextBoolean() ? 1 : -1);
		for (Duration change : List.of(step, step.negated())) {
			this.cluster.leader.scheduler.stepWallClock(change);
			int logEntries = this.cluster.log.size();
			sendHeartbeats(lease, 10);
			LogClock restarted = new LogClock(this.server.clock()::wallMillis, () -> 0);
			restarted.loaded(this.server.state().timeMillis(), this.server.state().wallOffsetMillis());
			assertThat(restarted.getAsLong() - this.server.logMillis()).as("error of the log time after a crash")
				.isBetween(-10L, 10L);
			assertThat(this.cluster.log.size()).as("log entries").isEqualTo(logEntries + 1);
		}
	}

	private void sendHeartbeats(long lease, int count) {
		for (int i = 0; i < count; i++) {
			heartbeat(lease);
			pass(3_000);
		}
	}

	private void heartbeat(long lease) {
		KeepAlive request = KeepAlive.newBuilder()
			.addLeaseIds(lease)
			.addHeartbeats(Heartbeat.newBuilder().setKey(MEMBER).setLeaseId(lease).setIntervalMillis(3_000))
			.build();
		assertThat(this.server.renewAlone(request).getMemberLeaseIds(0)).isEqualTo(lease);
	}

	private MemberStatus member() {
		return call(CallRequest.newBuilder()
			.setQuery(Query.newBuilder()
				.setConsistency(Query.Consistency.LOCAL)
				.setMembers(MembersQuery.getDefaultInstance())))
			.join()
			.getQuery()
			.getMembers()
			.getMembers(0)
			.getStatus();
	}

	private boolean isSuspect() {
		return member().getState() == MemberState.MEMBER_STATE_SUSPECT;
	}

	private void expectAfter(int millis, String event, BooleanSupplier happened) {
		Duration start = this.time.elapsed();
		this.time.advance(Duration.ofMinutes(1), happened);
		assertThat(this.time.elapsed().minus(start).toMillis()).as("milliseconds until " + event)
			.isBetween((long) millis, (long) millis + LATE_MILLIS);
	}

	private long grant(int ttlMillis) {
		return write(Command.newBuilder().setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(ttlMillis))).getLease()
			.getId();
	}

	private Reply write(Command.Builder command) {
		CompletableFuture<CallReply> reply = call(CallRequest.newBuilder().setCommand(command));
		expectAfter(0, "the write is applied", reply::isDone);
		return reply.join().getCommand();
	}

	private CompletableFuture<CallReply> call(CallRequest.Builder request) {
		CompletableFuture<CallReply> result = new CompletableFuture<>();
		this.server.call(request.build(), new ReplyReceiver() {

			@Override
			public void onReply(CallReply reply) {
				result.complete(reply);
			}

			@Override
			public void onFailure(LinkException failure) {
				result.completeExceptionally(failure);
			}

		});
		return result;
	}

	private void pass(int millis) {
		this.time.advance(Duration.ofMillis(millis));
	}

}
