package io.submarine.cluster.internal.setup;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

import static org.assertj.core.api.Assertions.assertThat;

class MachineNameTests {

	@Test
	@EnabledOnOs({ OS.LINUX, OS.MAC })
	void nameIsTheOneThatTheOperatingSystemReports() {
		assertThat(MachineName.get()).isEqualTo(MachineName.outputOf("uname", "-n")).isNotEqualTo("unknown-host");
	}

	@Test
	void missingCommandDoesNotFailStartup() {
		assertThat(MachineName.outputOf("/no/such/command")).isEqualTo("unknown-host");
	}

}
