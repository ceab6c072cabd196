package io.submarine.cluster.internal.integration.locking;

import java.math.BigDecimal;
import java.util.function.Consumer;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.beans.factory.support.DefaultListableBeanFactory;

import static org.assertj.core.api.Assertions.assertThat;

class LockKeyTests {

	@ParameterizedTest
	@CsvSource({ "7.00, 7", "700, 700", "7E2, 700", "0.50, 0.5", "1E999999999, 1E+999999999" })
	void bigDecimalsThatDifferOnlyInScaleProduceTheSameLockKey(BigDecimal id, String expected)
			throws NoSuchMethodException {
		LockKey key = new LockKey("#p0", Consumer.class.getMethod("accept", Object.class),
				new DefaultListableBeanFactory());
		assertThat(key.evaluate(null, new Object[] { id })).isEqualTo(expected);
	}

	@ParameterizedTest
	@CsvSource({ "7.0, 7", "1e10, 10000000000", "0.5, 0.5", "NaN, NaN" })
	void doubleProducesTheSameLockKeyAsAnEqualNumberOfAnotherType(double id, String expected)
			throws NoSuchMethodException {
		LockKey key = new LockKey("#p0", Consumer.class.getMethod("accept", Object.class),
				new DefaultListableBeanFactory());
		assertThat(key.evaluate(null, new Object[] { id })).isEqualTo(expected);
	}

}
