package io.submarine.sample.interpreter;

import java.util.List;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.workbench.InterpreterStart;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

class InterpreterCommandTests {

	@Test
	void interpreterInheritsDatabaseModeWithoutAPasswordOnItsCommandLine() {
		MockEnvironment environment = new MockEnvironment().withProperty("submarine.server.addr", "database:workbench")
			.withProperty("spring.datasource.password", "confidential");
		InterpreterSettings settings = Binder.get(environment)
			.bindOrCreate("sample.interpreter", InterpreterSettings.class);
		Cluster cluster = mock(Cluster.class);
		given(cluster.name()).willReturn("submarine-server");
		ProcessBuilder process = new InterpreterCommand(settings, environment).of(cluster,
				new InterpreterStart("group", "10.0.0.1:7070", "start", 1));
		assertThat(process.command()).contains("--submarine.server.addr=database:workbench")
			.noneMatch((argument) -> argument.contains("confidential"));
		assertThat(process.environment().get("SPRING_APPLICATION_JSON"))
			.contains("\"spring.datasource.password\":\"confidential\"");
	}

	@ParameterizedTest
	@ValueSource(strings = { "submarine.server.addr", "submarine.server.addr[0]" })
	void interpreterReceivesTheDatabaseAddressInsteadOfTheCurrentServers(String property) {
		MockEnvironment environment = new MockEnvironment().withProperty(property, "database:workbench");
		InterpreterSettings settings = Binder.get(environment)
			.bindOrCreate("sample.interpreter", InterpreterSettings.class);
		Cluster cluster = mock(Cluster.class);
		given(cluster.name()).willReturn("submarine-server");
		List<String> command = new InterpreterCommand(settings, environment)
			.of(cluster, new InterpreterStart("group", "10.0.0.1:7070", "start", 1))
			.command();
		assertThat(command).contains("--submarine.server.addr=database:workbench",
				"--spring.profiles.active=interpreter");
	}

}
