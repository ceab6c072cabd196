package io.submarine.cluster.autoconfigure;

import java.util.List;

import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.setup.PropertyBinder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.SpringProperties;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;

class ClusterEnvironmentPostProcessorTests {

	private final SpringApplication application = new SpringApplication();

	private final MockEnvironment environment = new MockEnvironment();

	@ParameterizedTest
	@CsvSource({ "spring.aot.processing, true", "spring.context.exit, onRefresh" })
	void aotProcessingAndTrainingRunsIgnoreTheServerListAndSecretFile(String flag, String value) {
		// Spring reads the flag only once. Load the class before setting the flag, or a
		// later context refresh would exit this JVM.
		new DefaultLifecycleProcessor().isRunning();
		this.application.setInitializers(List.of());
		this.environment.withProperty("submarine.server.addr", "${SERVERS}")
			.withProperty("submarine.cluster.security.secret-file", "/run/secrets/cluster");
		ConfigurationPropertySources.attach(this.environment);
		SpringProperties.setProperty(flag, value);
		try {
			process();
		}
		finally {
			SpringProperties.setProperty(flag, null);
		}
		initialize();
		assertThat(ClusterName.SUBMARINE.isListed(this.environment)).isFalse();
		assertThat(PropertyBinder.bind(ClusterName.SUBMARINE, this.environment).security().secretFile()).isNull();
	}

	@Test
	void postProcessorIsRegisteredInSpringFactories() {
		assertThat(SpringFactoriesLoader.forDefaultResourceLocation()
			.load(EnvironmentPostProcessor.class,
					(type, name, ex) -> assertThat(name).doesNotStartWith("io.submarine.")))
			.hasAtLeastOneElementOfType(ClusterEnvironmentPostProcessor.class);
	}

	@SuppressWarnings("unchecked")
	private void initialize() {
		GenericApplicationContext context = new GenericApplicationContext();
		context.setEnvironment(this.environment);
		this.application.getInitializers()
			.forEach((initializer) -> ((ApplicationContextInitializer<GenericApplicationContext>) initializer)
				.initialize(context));
	}

	private void process() {
		new ClusterEnvironmentPostProcessor().postProcessEnvironment(this.environment, this.application);
	}

}
