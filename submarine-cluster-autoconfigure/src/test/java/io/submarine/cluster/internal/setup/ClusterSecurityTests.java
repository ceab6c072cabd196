package io.submarine.cluster.internal.setup;

import io.submarine.cluster.ClusterStartException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

/** Verifies which Java versions may authenticate cluster connections. */
class ClusterSecurityTests {

	@ParameterizedTest
	@ValueSource(strings = { "17+35", "17.0.2+8-LTS", "18+36" })
	void javaVersionThatAcceptsForgedSignaturesIsRejected(String version) {
		assertThatExceptionOfType(ClusterStartException.class)
			.isThrownBy(() -> ClusterSecurity.checkJava(Runtime.Version.parse(version)))
			.withMessageContainingAll(version, "CVE-2022-21449");
	}

	@ParameterizedTest
	@ValueSource(strings = { "17.0.3+7", "17.0.4.1+1", "18.0.1+10", "19+36", "21+35" })
	void javaVersionWithTheSignatureVerificationFixIsAccepted(String version) {
		assertThatNoException().isThrownBy(() -> ClusterSecurity.checkJava(Runtime.Version.parse(version)));
	}

}
