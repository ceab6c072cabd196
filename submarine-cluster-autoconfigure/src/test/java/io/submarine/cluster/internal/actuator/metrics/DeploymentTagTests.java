package io.submarine.cluster.internal.actuator.metrics;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.submarine.cluster.internal.properties.Deployed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;

class DeploymentTagTests {

	private static final String METER = "submarine.cluster.heartbeats";

	private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			database:shop  | ''         | database:shop
			database:shop  | production | database:shop/production
			b:6060, a:6060 | ''         | a:6060
			a:6060, c:6060 | staging    | a:6060/staging
			''             | ''         | blog
			single-instance | ''        | blog
			""")
	void valueIdentifiesTheCluster(String address, String environment, String expected) {
		addFilter(new MockEnvironment().withProperty("submarine.server.addr", address)
			.withProperty("submarine.cluster.environment", environment));
		assertThat(tagOf(METER, "cluster", "submarine-server")).isEqualTo(expected);
	}

	@Test
	void defaultAddressHasTheSameValueAsTheExplicitOne() {
		MockEnvironment environment = new MockEnvironment().withProperty("spring.application.name", "blog")
			.withProperty("spring.datasource.url", "jdbc:postgresql://db/blog");
		Deployed.mark(environment);
		addFilter(environment);
		assertThat(tagOf(METER, "cluster", "submarine-server")).isEqualTo("database:blog");
	}

	@Test
	void secondClusterHasItsOwnValue() {
		addFilter(new MockEnvironment().withProperty("submarine.server.addr", "a:1")
			.withProperty("workbench.server.addr", "b:2"));
		assertThat(tagOf(METER, "cluster", "workbench-server")).isEqualTo("b:2");
	}

	@Test
	void commonTagAndOtherMetersAreLeftAlone() {
		addFilter(new MockEnvironment());
		assertThat(tagOf(METER, "cluster", "submarine-server", "deployment", "mine")).isEqualTo("mine");
		assertThat(tagOf("orders", "cluster", "submarine-server")).isNull();
	}

	private void addFilter(MockEnvironment environment) {
		this.registry.config().meterFilter(new DeploymentTag(environment, "blog"));
	}

	private String tagOf(String name, String... tags) {
		return this.registry.counter(name, tags).getId().getTag("deployment");
	}

}
