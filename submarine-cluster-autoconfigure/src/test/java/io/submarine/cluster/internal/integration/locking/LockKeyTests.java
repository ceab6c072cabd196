package io.submarine.cluster.internal.integration.locking;

import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.YearMonth;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

class LockKeyTests {

	@ParameterizedTest
	@CsvSource({ "7.00, 7", "700, 700", "7E2, 700", "0.50, 0.5", "1E999999999, 1E+999999999" })
	void bigDecimalsThatDifferOnlyInScaleProduceTheSameLockKey(BigDecimal id, String expected) {
		assertThat(nameOf(id)).isEqualTo(expected);
	}

	@ParameterizedTest
	@CsvSource({ "7.0, 7", "1e10, 10000000000", "0.5, 0.5", "NaN, NaN" })
	void doubleProducesTheSameLockKeyAsAnEqualNumberOfAnotherType(double id, String expected) {
		assertThat(nameOf(id)).isEqualTo(expected);
	}

	static Stream<Arguments> ordinaryKeyHasAFixedName() {
		return Stream.of(arguments("it's", "it's"), arguments(true, "true"), arguments(DayOfWeek.MONDAY, "MONDAY"),
				arguments(LocalDate.of(2027, 1, 8), "2027-01-08"), arguments(YearMonth.of(2027, 1), "2027-01"),
				arguments(java.sql.Date.valueOf("2027-01-08"), "2027-01-08"),
				arguments(Date.from(Instant.EPOCH), "1970-01-01T00:00:00Z"),
				arguments(OffsetDateTime.parse("1970-01-01T01:00+01:00"), "1970-01-01T00:00:00Z"),
				arguments(List.of("it's", 7), "('it''s',7)"),
				arguments(new Pair(new OrderId(7), new BigDecimal("1.50")),
						Pair.class.getName() + "(" + OrderId.class.getName() + "(7),1.5)"));
	}

	@ParameterizedTest
	@MethodSource
	void ordinaryKeyHasAFixedName(Object key, String expected) {
		assertThat(nameOf(key)).isEqualTo(expected);
	}

	@Test
	void differentKeysHaveDifferentNames() {
		assertThat(Stream
			.of(new Pair("a,b", "c"), new Pair("a", "b,c"), new Pair("a','b", "c"), new Pair("a", "b','c"),
					new Pair(null, "a"), new Pair("null", "a"), new Pair(List.of(1, 2), List.of()),
					new Pair(List.of(1), List.of(2)), new OrderId(7), new OrderId(8), new CustomerId(7), List.of(7), 7)
			.map(LockKeyTests::nameOf)).doesNotHaveDuplicates();
	}

	@Test
	void partWithoutAStableNameIsRejected() {
		assertThatIllegalArgumentException().isThrownBy(() -> nameOf(new Pair("a", new Object())))
			.withMessageContaining("is or contains a java.lang.Object");
		assertThatIllegalArgumentException().isThrownBy(() -> nameOf(Set.of("a", "b")));
	}

	private static String nameOf(Object key) {
		return new LockKey("#p0", ClassUtils.getMethod(Consumer.class, "accept", Object.class),
				new DefaultListableBeanFactory())
			.evaluate(null, new Object[] { key });
	}

	private record OrderId(long value) {

		@Override
		public String toString() {
			return "an order";
		}

	}

	private record CustomerId(long value) {
	}

	private record Pair(Object first, Object second) {
	}

}
