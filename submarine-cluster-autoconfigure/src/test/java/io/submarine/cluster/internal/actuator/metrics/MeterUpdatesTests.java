package io.submarine.cluster.internal.actuator.metrics;

import java.util.concurrent.atomic.AtomicInteger;

import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

@ExtendWith(OutputCaptureExtension.class)
class MeterUpdatesTests {

	private final SimulatedScheduler time = new SimulatedScheduler();

	private final MeterUpdates updates = new MeterUpdates(this.time);

	private final AtomicInteger measured = new AtomicInteger();

	private final Runnable measure = this.updates.defer(Runnable.class, this.measured::incrementAndGet);

	@Test
	void fullQueueDropsMeasurementsButKeepsMeterRegistrations(CapturedOutput output) {
		this.updates.start();
		for (int i = 0; i < MeterUpdates.CAPACITY + 2; i++) {
			this.measure.run();
		}
		AtomicInteger registered = new AtomicInteger();
		this.updates.defer(Runnable.class, registered::incrementAndGet, "run").run();
		this.time.advance(MeterUpdates.DELAY);
		assertThat(this.measured).hasValue(MeterUpdates.CAPACITY);
		assertThat(registered).hasValue(1);
		assertThat(output).containsOnlyOnce("measurements are being dropped");
	}

	@Test
	void failureIsLoggedAndDoesNotAffectLaterUpdates(CapturedOutput output) {
		this.updates.defer(Runnable.class, () -> {
			throw new IllegalStateException("The registry is closed");
		}).run();
		this.measure.run();
		this.updates.start();
		assertThat(this.measured).hasValue(1);
		assertThat(output).contains("Failed to update a meter", "The registry is closed");
	}

}
