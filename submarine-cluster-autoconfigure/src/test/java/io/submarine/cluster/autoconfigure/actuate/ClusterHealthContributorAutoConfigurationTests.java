package io.submarine.cluster.autoconfigure.actuate;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.actuator.health.ClusterHealthIndicator;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthContributor;
import org.springframework.boot.health.contributor.HealthContributors;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

class ClusterHealthContributorAutoConfigurationTests {

	private static final String BEAN = "submarineClusterHealthContributor";

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(ClusterHealthContributorAutoConfiguration.class));

	@Test
	void singleClusterGetsASingleHealthIndicator() {
		this.runner.withBean("submarine", Cluster.class, () -> cluster("submarine-server"))
			.run((context) -> assertThat(context.getBean(BEAN)).isInstanceOf(ClusterHealthIndicator.class));
	}

	@Test
	void twoClustersGetACompositeHealthContributor() {
		this.runner.withBean("submarine", Cluster.class, () -> cluster("submarine-server"))
			.withBean("workbench", Cluster.class, () -> cluster("workbench-server"))
			.run((context) -> {
				CompositeHealthContributor composite = context.getBean(BEAN, CompositeHealthContributor.class);
				assertThat(composite.stream().map(HealthContributors.Entry::name)).containsExactly("submarine-server",
						"workbench-server");
			});
	}

	@Test
	void contributorIsNotCreatedWithoutAClusterBean() {
		this.runner.run((context) -> assertThat(context).doesNotHaveBean(HealthContributor.class));
	}

	@Test
	void contributorCanBeDisabled() {
		this.runner.withBean(Cluster.class, () -> cluster("submarine-server"))
			.withPropertyValues("management.health.submarine-cluster.enabled=false")
			.run((context) -> assertThat(context).doesNotHaveBean(HealthContributor.class));
	}

	@Test
	void contributorIsNotCreatedWithoutSpringBootsHealthModule() {
		this.runner.withBean(Cluster.class, () -> cluster("submarine-server"))
			.withClassLoader(new FilteredClassLoader(HealthIndicator.class))
			.run((context) -> assertThat(context).hasNotFailed().doesNotHaveBean(BEAN));
	}

	@Test
	void customHealthIndicatorBeanReplacesTheDefault() {
		this.runner.withBean(Cluster.class, () -> cluster("submarine-server"))
			.withBean("submarineClusterHealthIndicator", HealthIndicator.class, () -> () -> Health.unknown().build())
			.run((context) -> assertThat(context).hasSingleBean(HealthContributor.class).doesNotHaveBean(BEAN));
	}

	private static Cluster cluster(String name) {
		Cluster cluster = mock(Cluster.class);
		given(cluster.name()).willReturn(name);
		return cluster;
	}

}
