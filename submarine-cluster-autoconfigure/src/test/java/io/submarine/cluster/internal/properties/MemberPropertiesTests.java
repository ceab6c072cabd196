package io.submarine.cluster.internal.properties;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.properties.ClusterProperties.Member;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class MemberPropertiesTests {

	private final InterpreterProperties interpreter = new InterpreterProperties("python-1");

	@Test
	void memberPropertiesAreMergedWithTheirInterpreterAliases() {
		assertThat(this.interpreter.addTo(new Member(null, "10.0.0.9", 80)))
			.isEqualTo(new Member("python-1", "10.0.0.9", 80));
	}

	@Test
	void conflictingValuesForAPropertyAndItsAliasAreRejected() {
		assertThatExceptionOfType(ClusterStartException.class)
			.isThrownBy(() -> this.interpreter.addTo(new Member("worker", null, null)))
			.withMessageContainingAll("submarine.cluster.member.id is 'worker'", "submarine.interpreter.group-id");
	}

}
