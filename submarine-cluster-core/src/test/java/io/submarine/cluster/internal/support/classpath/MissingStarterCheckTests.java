package io.submarine.cluster.internal.support.classpath;

import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code StarterAloneTests} shows that the warning does not appear with the starter. */
@ExtendWith(OutputCaptureExtension.class)
class MissingStarterCheckTests {

	@Test
	void applicationWithoutTheStarterIsWarnedThatClusterLockedHasNoEffect(CapturedOutput output) {
		SpringApplication application = new SpringApplication(Object.class);
		// The default listeners would change the logging of all other tests in this JVM.
		application.setListeners(List.of());
		application.run().close();
		assertThat(output).contains("WARN", "@ClusterLocked methods will run without a lock",
				"submarine-cluster-spring-boot-starter");
	}

}
