package io.submarine.cluster.autoconfigure;

import java.util.List;

import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties;
import io.submarine.cluster.internal.properties.InterpreterProperties;
import io.submarine.cluster.internal.properties.WorkbenchClusterProperties;
import io.submarine.cluster.internal.setup.PropertyBinder;
import io.submarine.cluster.internal.setup.SecretMask;

import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * Registers the configuration properties as beans so that Actuator's {@code configprops}
 * endpoint shows them.
 */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties({ ClusterPropertiesConfiguration.SubmarineServers.class,
		ClusterPropertiesConfiguration.WorkbenchServers.class, InterpreterProperties.class })
final class ClusterPropertiesConfiguration {

	@Bean("submarine.clusterProperties")
	@ConditionalOnCluster({ ClusterName.SUBMARINE, ClusterName.WORKBENCH })
	ClusterProperties clusterProperties(Environment environment) {
		return PropertyBinder.bind(ClusterName.SUBMARINE, environment);
	}

	@Bean("submarine.workbenchClusterProperties")
	@ConditionalOnCluster(ClusterName.WORKBENCH)
	WorkbenchClusterProperties workbenchClusterProperties(Environment environment) {
		return WorkbenchClusterProperties.of(environment);
	}

	/**
	 * Server addresses of the submarine cluster.
	 *
	 * @param addr Addresses of the servers of the 'submarine-server' cluster. Specify a
	 * server list, such as '10.0.0.1, server-2.example.com:6061, [fd00::3]:6060', or a
	 * name for database mode, such as 'database:shop'. The default port is 6060. With
	 * 'single-instance', the application runs alone. If no cluster has addresses, that is
	 * the default in development and tests. From a jar or on a cloud platform, the
	 * default is database mode with the name of the application, and the property is
	 * required if the application has no name or no supported database server.
	 */
	@ConfigurationProperties("submarine.server")
	record SubmarineServers(@DefaultValue List<String> addr) {

	}

	/**
	 * Server addresses of the workbench cluster.
	 *
	 * @param addr Addresses of the servers of the 'workbench-server' cluster, in the same
	 * format as 'submarine.server.addr'. This instance takes part in the workbench
	 * cluster only if this property is set.
	 */
	@ConfigurationProperties("workbench.server")
	record WorkbenchServers(@DefaultValue List<String> addr) {

	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(SanitizingFunction.class)
	static final class SecretConfiguration {

		/**
		 * Masks the shared secrets in the {@code configprops} and {@code env} endpoints,
		 * even if the application is configured to show all other values.
		 */
		@Bean("submarine.secretSanitizer")
		SanitizingFunction secretSanitizer(Environment environment) {
			SecretMask mask = new SecretMask(environment);
			return (data) -> mask.hides(data.getKey(), data.getValue()) ? data.withSanitizedValue() : data;
		}

	}

}
