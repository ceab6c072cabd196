package io.submarine.cluster.autoconfigure;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.Locale;

import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Makes the properties beans, so that Actuator's {@code configprops} shows them. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties({ ClusterPropertiesConfiguration.SubmarineServers.class,
		ClusterPropertiesConfiguration.WorkbenchServers.class, InterpreterProperties.class })
final class ClusterPropertiesConfiguration {

	@Bean("submarine.clusterProperties")
	@ConditionalOnCluster(ClusterName.SUBMARINE)
	ClusterProperties clusterProperties(Environment environment) {
		return ClusterName.SUBMARINE.bind(environment);
	}

	@Bean("submarine.workbenchClusterProperties")
	@ConditionalOnCluster(ClusterName.WORKBENCH)
	@WorkbenchPrefix
	ClusterProperties workbenchClusterProperties(Environment environment) {
		return ClusterName.WORKBENCH.bind(environment);
	}

	/** Indirect, so that editors do not list each property a second time. */
	@Retention(RetentionPolicy.RUNTIME)
	@ConfigurationProperties("workbench.cluster")
	@interface WorkbenchPrefix {

	}

	/**
	 * Servers of the submarine cluster.
	 *
	 * @param addr Addresses of the servers of the cluster 'submarine-server', such as
	 * '10.0.0.1, server-2.example.com:6061, [fd00::3]:6060'; the default port is 6060.
	 */
	@ConfigurationProperties("submarine.server")
	record SubmarineServers(@DefaultValue List<String> addr) {

	}

	/**
	 * Servers of the workbench cluster.
	 *
	 * @param addr Addresses of the servers of the cluster 'workbench-server', in which
	 * the process takes part only if they are set.
	 */
	@ConfigurationProperties("workbench.server")
	record WorkbenchServers(@DefaultValue List<String> addr) {

	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(SanitizingFunction.class)
	static final class SecretConfiguration {

		/** Also where the application shows all other values, and in {@code env}. */
		@Bean("submarine.secretSanitizer")
		SanitizingFunction secretSanitizer() {
			return (data) -> data.getKey()
				.toLowerCase(Locale.ROOT)
				.matches("(submarine|workbench)[._]cluster[._]security[._]secret([\\[_]\\d+[]_]?)?")
						? data.withSanitizedValue() : data;
		}

	}

}
