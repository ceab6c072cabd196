package io.submarine.cluster.autoconfigure.actuate;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.actuator.endpoint.ClusterInfoContributor;
import org.junit.jupiter.api.Test;

import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.info.Info;
import org.springframework.boot.actuate.info.InfoContributor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

class ClusterInfoContributorTests {

	private static final ServerAddress SERVER = new ServerAddress("10.0.0.1", 6060);

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(ClusterEndpointAutoConfiguration.class));

	private ApplicationContextRunner inCluster() {
		return this.runner.withBean(Cluster.class, () -> cluster("submarine-server"));
	}

	@Test
	void infoContainsTheInstanceIdRoleAndServerList() {
		inCluster().run((context) -> {
			Info.Builder info = new Info.Builder();
			context.getBean(ClusterInfoContributor.class).contribute(info);
			assertThat(info.build().get("submarineCluster")).isEqualTo(Map.of("submarine-server",
					Map.of("self", "tool", "kind", "CLIENT", "servers", List.of("10.0.0.1:6060"))));
		});
	}

	@Test
	void contributorCanBeDisabled() {
		inCluster().withPropertyValues("management.info.submarine-cluster.enabled=false")
			.run((context) -> assertThat(context).doesNotHaveBean(InfoContributor.class));
		inCluster().withPropertyValues("management.info.defaults.enabled=false")
			.run((context) -> assertThat(context).doesNotHaveBean(InfoContributor.class));
	}

	@Test
	void contributorIsNotCreatedWithoutAClusterBeanOrWithoutActuator() {
		this.runner.run((context) -> assertThat(context).doesNotHaveBean(InfoContributor.class));
		inCluster().withClassLoader(new FilteredClassLoader(Endpoint.class))
			.run((context) -> assertThat(context).hasNotFailed().doesNotHaveBean("submarine.clusterInfoContributor"));
	}

	@Test
	void customInfoContributorBeanReplacesTheDefault() {
		inCluster().withBean("own", ClusterInfoContributor.class, () -> new ClusterInfoContributor(List.of()))
			.run((context) -> assertThat(context).hasSingleBean(InfoContributor.class).hasBean("own"));
	}

	private static Cluster cluster(String name) {
		Cluster cluster = mock(Cluster.class);
		given(cluster.name()).willReturn(name);
		given(cluster.view()).willReturn(new ClusterView(name, "tool", RaftRole.CLIENT, ClusterStatus.AVAILABLE, SERVER,
				1, 1, 0, List.of(SERVER), Duration.ZERO, null));
		return cluster;
	}

}
