package io.submarine.cluster.internal.localstate;

import java.util.Set;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.node.ClusterNode;
import io.submarine.cluster.internal.node.ClusterParts;
import io.submarine.cluster.internal.node.ClusterParts.Services;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Auto-configuration for {@link LocalStateReport}. */
@AutoConfiguration(afterName = "io.submarine.cluster.autoconfigure.ClusterAutoConfiguration")
@ConditionalOnBean(Cluster.class)
@ConditionalOnBooleanProperty(name = "submarine.cluster.local-state.enabled", matchIfMissing = true)
final class LocalStateAutoConfiguration {

	@Bean("submarine.localStateReport")
	LocalStateReport localStateReport(ConfigurableListableBeanFactory beans, ObjectProvider<Cluster> clusters,
			ObjectProvider<ClusterNode> nodes, Environment environment) {
		Services services = ClusterParts.findServices(clusters.getIfUnique(), nodes).orElse(null);
		return new LocalStateReport(beans, services, names(environment, "submarine.cluster.caches"),
				names(environment, LocalStateReport.IGNORE));
	}

	private static Set<String> names(Environment environment, String property) {
		return Binder.get(environment).bind(property, Bindable.setOf(String.class)).orElseGet(Set::of);
	}

}
