package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.util.stream.LongStream;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties;
import io.submarine.cluster.internal.setup.ModeSetup;
import io.submarine.cluster.internal.setup.PropertyBinder;
import org.junit.jupiter.api.Test;

import org.springframework.context.support.GenericApplicationContext;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.util.backoff.BackOffExecution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class ClusterOptionsTests {

	@Test
	void defaultListenerBackOffAllowsFiveAttemptsWithDoublingDelays() {
		BackOffExecution pauses = new ClusterOptions("submarine-server").listenerBackOff.start();
		assertThat(LongStream.generate(pauses::nextBackOff).limit(5).boxed()).containsExactly(500L, 1000L, 2000L, 4000L,
				BackOffExecution.STOP);
	}

	@Test
	void invalidValueIsRejectedWithTheNameOfTheOption() {
		assertRejected((options) -> options.setWatchThreads(0), "watchThreads");
	}

	private static void assertRejected(ClusterCustomizer customizer, String message) {
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(() -> settings(customizer))
			.withMessageContaining(message);
	}

	private static ClusterInstance.Settings settings(ClusterCustomizer customizer) {
		ClusterName name = ClusterName.SUBMARINE;
		MockEnvironment environment = new MockEnvironment();
		ClusterProperties properties = PropertyBinder.bind(name, environment);
		ClusterOptions options = new ClusterOptions(name.cluster());
		customizer.customize(options);
		ModeSetup setup = ModeSetup.of(name, environment, properties);
		try (GenericApplicationContext context = new GenericApplicationContext()) {
			context.refresh();
			return new EngineSettings(name, setup.role(), properties, options, setup, context)
				.instance(Path.of("target"), "client");
		}
	}

}
