package io.submarine.cluster.internal.transport;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.submarine.cluster.internal.transport.HostNames.JvmCache;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** No answer from the cache of the JVM passes for a new one without a warning. */
class HostNamesTests {

	@ParameterizedTest
	@CsvSource({ "shop-cluster.shop.svc, 30", "shop-cluster, 246", "orders, 30", "1-shop, 6", "app, 1" })
	void instancesAreLookedUpInASpellingWithoutAnOldAnswer(String host, int cacheSeconds) {
		JvmCache cache = new JvmCache(cacheSeconds, false);
		assertThat(HostNames.cacheProblem(host, cache)).isNull();
		Map<String, Long> cachedAt = new HashMap<>();
		for (long second = -600; second < 600; second++) {
			String spelling = HostNames.uncached(host, second, cache, List::of).get(0);
			assertThat(spelling).isEqualToIgnoringCase(host).isNotEqualTo(host);
			long answered = cachedAt.merge(spelling, second, (then, now) -> (now - then > cacheSeconds) ? now : then);
			assertThat(second - answered).as("the age of the answer").isLessThanOrEqualTo(1);
		}
	}

	@Test
	void nameWithTooFewSpellingsIsAProblem() {
		assertThat(HostNames.cacheProblem("shop", new JvmCache(30, false))).contains("of 'shop' for 30 s",
				"6 s or less", "six or more letters");
	}

	@Test
	void cacheThatOutlastsAllSpellingsIsAProblem() {
		assertThat(HostNames.cacheProblem("shop-cluster", new JvmCache(JvmCache.FOREVER, false)))
			.contains("forever", "246 s or less")
			.doesNotContain("letters");
	}

	@Test
	void hostsFileIsAskedInItsOneSpellingAndMustNotBeCached() {
		assertThat(HostNames.uncached("shop-cluster", 5, new JvmCache(0, true), this::inLowerCaseOnly))
			.containsExactly("10.0.0.1");
		assertThat(HostNames.cacheProblem("shop-cluster", new JvmCache(0, true))).isNull();
		assertThat(HostNames.cacheProblem("shop-cluster", new JvmCache(30, true))).contains("1 s or less");
	}

	@Test
	void failedLookUpIsNotAnsweredFromTheCache() {
		assertThat(HostNames.uncached("shop-cluster", 5, new JvmCache(30, false), this::inLowerCaseOnly)).isEmpty();
	}

	private List<String> inLowerCaseOnly(String host) {
		return host.equals("shop-cluster") ? List.of("10.0.0.1") : List.of();
	}

}
