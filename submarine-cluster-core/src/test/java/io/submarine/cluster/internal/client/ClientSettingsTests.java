package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.List;

import io.submarine.cluster.ServerAddress;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class ClientSettingsTests {

	private static TestSettings settings() {
		return TestSettings.of("c", "m", List.of(new ServerAddress("a", 1)));
	}

	@Test
	void emptyServerListIsRejectedWithTheClustersName() {
		assertThatIllegalArgumentException()
			.isThrownBy(() -> new RoutedClusterClient(ClientSettings.of("flock", "m", List.of()), null, null))
			.withMessage("No server addresses are configured for cluster 'flock'");
	}

	@Test
	void outOfRangeSettingIsRejectedWithTheAllowedRangeInTheMessage() {
		assertThatIllegalArgumentException().isThrownBy(() -> settings().maxPending(0).build())
			.withMessage("'maxPending' must be between 1 and 65536, but is 0");
		assertThatIllegalArgumentException().isThrownBy(() -> settings().callbackThreads(0).build())
			.withMessageContaining("'watchThreads' must be between 1 and 1024, but is 0");
		assertThatIllegalArgumentException().isThrownBy(() -> settings().sessionTtl(Duration.ZERO).build())
			.withMessageContaining("'sessionTtl' must be positive, but is PT0S");
	}

}
