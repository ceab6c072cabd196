package io.submarine.sample;

import io.submarine.cluster.internal.integration.locking.LockedMethodCheck;
import io.submarine.cluster.lock.ClusterLocked;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the Jakarta annotations, which are not on the class path of the library.
 */
class LockedLifecycleMethodTests {

	@ParameterizedTest
	@ValueSource(classes = { Constructed.class, Destroyed.class })
	void startupFailsForALockedLifecycleMethod(Class<?> bean) {
		new ApplicationContextRunner().withBean(LockedMethodCheck.class)
			.withBean(bean)
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContainingAll(bean.getName() + ".work", "bypasses the proxy"));
	}

	static class Constructed {

		@PostConstruct
		@ClusterLocked(name = "a")
		void work() {
		}

	}

	static class Destroyed {

		@PreDestroy
		@ClusterLocked(name = "a")
		void work() {
		}

	}

}
