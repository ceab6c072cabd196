package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.Mockito.mock;

/**
 * Tests that calls have an outcome even if the heap is temporarily exhausted.
 */
class ClientThreadTests {

	private final SimulatedScheduler time = new SimulatedScheduler();

	private final Loop simulated = this.time.newLoop("client");

	private final List<String> failures = new ArrayList<>();

	private boolean exhausted;

	private final ClientThread thread = new ClientThread(new Loop() {

		@Override
		public Clock clock() {
			return ClientThreadTests.this.time;
		}

		@Override
		public Task schedule(Runnable task, long delayNanos) {
			if (ClientThreadTests.this.exhausted) {
				throw new OutOfMemoryError("of the test");
			}
			return ClientThreadTests.this.simulated.schedule(task, delayNanos);
		}

		@Override
		public void close(Duration limit) {
		}

	});

	@Test
	void callsStillTimeOutAfterTheTimeoutCheckCouldNotBeScheduled() {
		this.exhausted = true;
		assertThatExceptionOfType(OutOfMemoryError.class).isThrownBy(() -> this.thread.add(new FailingCall()));
		this.exhausted = false;
		this.thread.add(new FailingCall());
		this.time.advance(Duration.ofSeconds(2));
		assertThat(this.failures).hasSize(2).allMatch((failure) -> failure.contains("did not respond"));
	}

	@Test
	void requestFailsIfItsResponseCannotBeProcessed() {
		new FailingCall().onReply(CallReply.getDefaultInstance());
		assertThatExceptionOfType(OutOfMemoryError.class).isThrownBy(this.time::runDueTasks);
		assertThat(this.failures).singleElement().asString().contains("could not be processed");
	}

	private final class FailingCall extends EngineCall {

		FailingCall() {
			super(ClientThreadTests.this.thread, mock(ServerRoute.class), Duration.ofSeconds(1));
		}

		@Override
		void answered(CallReply reply) {
			throw new OutOfMemoryError("of the test");
		}

		@Override
		void failed(LinkException failure, boolean silent) {
			ClientThreadTests.this.failures.add(failure.getMessage());
		}

	}

}
