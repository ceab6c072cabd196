package io.submarine.cluster.internal.instance;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class OwnNameCheckTests {

	@Test
	void lookupOfTheInstancesOwnAddressIsRetriedAfterAnError() {
		SimulatedScheduler time = new SimulatedScheduler();
		ServerAddress own = new ServerAddress("a", 6060);
		AtomicBoolean failed = new AtomicBoolean();
		List<ServerAddress> found = new ArrayList<>();
		try (OwnNameCheck check = new OwnNameCheck(time, () -> {
			if (!failed.getAndSet(true)) {
				throw new OutOfMemoryError("of the test");
			}
			return Optional.of(own);
		}, Duration.ofSeconds(5), found::add)) {
			check.start();
			assertThatExceptionOfType(OutOfMemoryError.class).isThrownBy(() -> time.advance(Duration.ofMinutes(1)));
			time.advance(Duration.ofMinutes(1));
		}
		assertThat(found).containsExactly(own);
	}

}
