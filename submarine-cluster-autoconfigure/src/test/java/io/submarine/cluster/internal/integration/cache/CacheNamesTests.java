package io.submarine.cluster.internal.integration.cache;

import java.util.Set;

import io.submarine.cluster.internal.properties.SharedCacheProperties;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

class CacheNamesTests {

	@Test
	void spacesSeparateNamesAndWildcardsAreRefused() {
		assertThat(new SharedCacheProperties(Set.of("prices users")).caches()).containsOnly("prices", "users",
				"prices users");
		assertThatRuntimeException().isThrownBy(() -> new SharedCacheProperties(Set.of("*")))
			.withMessageContaining("wildcards");
	}

}
