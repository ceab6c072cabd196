package io.submarine.cluster.internal.server.lifecycle;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.server.ServerStartException.Problem;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link Supervisor}. */
@ExtendWith(OutputCaptureExtension.class)
class SupervisorTests {

	private final SimulatedScheduler clock = new SimulatedScheduler();

	private final Server first = new Server();

	private final AtomicReference<Server> running = new AtomicReference<>(this.first);

	private final List<Server> started = new ArrayList<>();

	private final List<Long> attemptMillis = new ArrayList<>();

	private Runnable duringRestart = () -> {
	};

	private final Supervisor<Server> supervisor = new Supervisor<>("test", this.running, this::restart, this.clock);

	@Test
	void stalledServerIsRestartedHalfASecondAfterItHasClosed() {
		run(Duration.ofSeconds(10));
		assertThat(this.first.detail).isNull();
		this.first.stall = "the disk hangs";
		this.first.closes = false;
		run(Duration.ofSeconds(90));
		assertThat(this.first.detail).contains("has closed its cluster port because the disk hangs");
		assertThat(this.attemptMillis).isEmpty();
		this.first.closes = true;
		run(Duration.ofSeconds(10));
		assertThat(this.attemptMillis).containsExactly(100_500L);
		assertThat(this.started).containsExactly(this.running.get());
	}

	@Test
	void delayBetweenFailedRestartsDoublesUpToOneMinute(CapturedOutput output) {
		this.duringRestart = () -> {
			throw new ServerStartException(Problem.PORT_UNAVAILABLE, "the port is in use", null);
		};
		this.first.failure.report(new OutOfMemoryError("of the test"));
		run(Duration.ofSeconds(200));
		assertThat(this.attemptMillis).containsExactly(500L, 1_500L, 3_500L, 7_500L, 15_500L, 31_500L, 63_500L,
				123_500L, 183_500L);
		assertThat(this.first.detail).contains("cannot restart: the port is in use");
		assertThat(output).containsOnlyOnce("is still down");
	}

	@Test
	void delayIsResetOnlyAfterTheServerHasRunForAMinute() {
		for (int seconds : new int[] { 10, 100, 10 }) {
			this.running.get().stall = "a thread hangs";
			run(Duration.ofSeconds(seconds));
		}
		assertThat(this.attemptMillis).containsExactly(500L, 11_000L, 110_500L);
	}

	@Test
	void failureIsLoggedAgainWhenItRecursSoonAfterARestart(CapturedOutput output) {
		for (int i = 0; i < 2; i++) {
			this.running.get().stall = "the same thread hangs";
			run(Duration.ofSeconds(10));
		}
		assertThat(output.getAll().lines()).filteredOn((line) -> line.contains("the same thread hangs")).hasSize(2);
	}

	@Test
	void serverIsNotRestartedAfterAPermanentFailure() {
		this.first.failure.report("a log entry could not be applied", null, true);
		run(Duration.ofHours(1));
		assertThat(this.first.detail).endsWith("The server will not restart automatically");
		assertThat(this.attemptMillis).isEmpty();
	}

	@Test
	void failureMessageWithSpecificAdviceOmitsTheGenericAdviceAboutDisksAndThreads() {
		this.first.failure.report(
				new ServerStartException(Problem.BACKUP_UNUSABLE, "backup b cannot be read", null).messageWithAction(),
				null, false);
		this.supervisor.step();
		assertThat(this.first.detail).contains("backup b cannot be read. Set submarine.cluster.restore-from")
			.doesNotContain("disk", "threads");
	}

	@Test
	void serverThatFinishesRestartingAfterShutdownIsStopped() {
		this.duringRestart = () -> this.supervisor.stop(Duration.ZERO);
		this.first.stall = "a thread hangs";
		this.clock.advance(Duration.ofNanos(this.supervisor.step()));
		this.supervisor.step();
		assertThat(this.running).hasValue(this.first);
		assertThat(this.started).singleElement().matches((server) -> server.stopped);
	}

	@Test
	void supervisorKeepsWorkingAfterAnOutOfMemoryError(CapturedOutput output) {
		this.first.heapIsFull = true;
		run(Duration.ofSeconds(10));
		assertThat(output).containsOnlyOnce("supervisor encountered an error");
		this.first.heapIsFull = false;
		this.first.stall = "a thread hangs";
		run(Duration.ofSeconds(10));
		assertThat(this.started).hasSize(1);
	}

	private Server restart(Server failed) {
		this.attemptMillis.add(this.clock.elapsed().toMillis());
		this.duringRestart.run();
		Server next = new Server();
		this.started.add(next);
		return next;
	}

	private void run(Duration duration) {
		for (Duration end = this.clock.elapsed().plus(duration); this.clock.elapsed().compareTo(end) < 0;) {
			this.clock.advance(Duration.ofNanos(this.supervisor.step()));
		}
	}

	private static final class Server implements Supervisor.Server {

		private final ServerFailure failure = new ServerFailure();

		private @Nullable String stall;

		private @Nullable String detail;

		private boolean closes = true;

		private boolean heapIsFull;

		private boolean stopped;

		@Override
		public String description() {
			return "The server";
		}

		@Override
		public ServerFailure failure() {
			return this.failure;
		}

		@Override
		public @Nullable String checkForStall() {
			if (this.heapIsFull) {
				throw new OutOfMemoryError("of the test");
			}
			return this.stall;
		}

		@Override
		public void takeOutOfService(String reason) {
			this.detail = reason;
		}

		@Override
		public boolean isClosed() {
			return this.detail != null && this.closes;
		}

		@Override
		public void restartFailed(String reason) {
			this.detail = reason;
		}

		@Override
		public void stop() {
			this.stopped = true;
		}

	}

}
