package io.submarine.cluster.internal.integration.localstate;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@ExtendWith(OutputCaptureExtension.class)
class ComponentsTests {

	@Test
	void missingSpringSecurityClassCausesAWarningUnlessItsModuleIsAbsent(CapturedOutput log) {
		Components components = new Components(new DefaultListableBeanFactory());
		assertThat(
				components.has(Components.SECURITY + "absent.Registry", Components.SECURITY + "core.session.Renamed"))
			.isFalse();
		await().untilAsserted(() -> assertThat(log).contains("core.session.Renamed"));
		assertThat(log).doesNotContain("absent.Registry");
	}

}
