package io.submarine.cluster.benchmark.run;

import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class RoundsTests {

	@Test
	void sixRoundsOfThreeSystemsUseEveryOrderInMirroredPairs() {
		assertThat(orders(6, "a", "b", "c")).containsExactly("abc", "cba", "bca", "acb", "cab", "bac");
	}

	@Test
	void twoSystemsGoFirstEquallyOften() {
		assertThat(orders(4, "a", "b")).containsExactly("ab", "ba", "ba", "ab");
	}

	private static List<String> orders(int rounds, String... systems) {
		return IntStream.range(0, rounds)
			.mapToObj((round) -> String.join("", Rounds.order(List.of(systems), round)))
			.toList();
	}

}
