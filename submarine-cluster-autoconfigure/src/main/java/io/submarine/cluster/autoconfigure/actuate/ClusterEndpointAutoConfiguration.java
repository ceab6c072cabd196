package io.submarine.cluster.autoconfigure.actuate;

import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.autoconfigure.ClusterAutoConfiguration;
import io.submarine.cluster.internal.actuator.endpoint.ClusterBackupEndpoint;
import io.submarine.cluster.internal.actuator.endpoint.ClusterEndpoint;
import io.submarine.cluster.internal.actuator.endpoint.ClusterEndpoint.ShowEntries;
import io.submarine.cluster.internal.actuator.endpoint.ClusterEndpointWebExtension;
import io.submarine.cluster.internal.actuator.endpoint.ClusterInfoContributor;
import io.submarine.cluster.internal.actuator.endpoint.CsrfTokens;
import io.submarine.cluster.internal.actuator.endpoint.EndpointAccess;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.integration.localstate.LocalStateReport;
import io.submarine.cluster.internal.member.MemberLocation;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.PropertiesEndpointAccessResolver;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.autoconfigure.endpoint.expose.EndpointExposure;
import org.springframework.boot.actuate.autoconfigure.info.ConditionalOnEnabledInfoContributor;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementPortType;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.EndpointAccessResolver;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.web.context.reactive.ReactiveWebApplicationContext;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/**
 * Auto-configuration for the {@link ClusterEndpoint}, the {@link ClusterBackupEndpoint}
 * and the {@link ClusterInfoContributor}.
 */
@AutoConfiguration(after = ClusterAutoConfiguration.class)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass({ Endpoint.class, ConditionalOnAvailableEndpoint.class })
@ConditionalOnBean(Cluster.class)
public final class ClusterEndpointAutoConfiguration {

	private static final Pattern FORWARDING = Pattern.compile("(?i)forwarded|x-forwarded-.*|x-real-ip|via");

	ClusterEndpointAutoConfiguration() {
	}

	@Bean("submarine.clusterEndpoint")
	@ConditionalOnAvailableEndpoint
	@ConditionalOnMissingBean
	ClusterEndpoint clusterEndpoint(ObjectProvider<Cluster> clusters, ObjectProvider<ClusterInstance> instances,
			ObjectProvider<LocalStateReport> localState, Environment environment) {
		return new ClusterEndpoint(parts(clusters, instances),
				Binder.get(environment)
					.bind("management.endpoint.cluster.show-entries", ShowEntries.class)
					.orElseGet(() -> ShowEntries.NONE),
				localState.getIfUnique());
	}

	@Bean("submarine.clusterBackupEndpoint")
	@ConditionalOnAvailableEndpoint(exposure = EndpointExposure.WEB)
	@ConditionalOnMissingBean
	ClusterBackupEndpoint clusterBackupEndpoint(ObjectProvider<Cluster> clusters,
			ObjectProvider<ClusterInstance> instances, ApplicationContext context) {
		return new ClusterBackupEndpoint(parts(clusters, instances), access(context, true));
	}

	@Bean("submarine.clusterEndpointWebExtension")
	@ConditionalOnAvailableEndpoint(endpoint = ClusterEndpoint.class, exposure = EndpointExposure.WEB)
	@ConditionalOnBean(ClusterEndpoint.class)
	@ConditionalOnMissingBean
	ClusterEndpointWebExtension clusterEndpointWebExtension(ClusterEndpoint endpoint,
			ObjectProvider<EndpointAccessResolver> accessResolver, ApplicationContext context) {
		Access access = accessResolver
			.getIfAvailable(() -> new PropertiesEndpointAccessResolver(context.getEnvironment()))
			.accessFor(EndpointId.of("cluster"), Access.READ_ONLY);
		return new ClusterEndpointWebExtension(endpoint, access == Access.UNRESTRICTED,
				CsrfTokens.of(context instanceof ReactiveWebApplicationContext, context.getClassLoader()),
				access(context, endpoint.showEntries() != ShowEntries.NONE));
	}

	@Bean("submarine.clusterInfoContributor")
	@ConditionalOnEnabledInfoContributor("submarine-cluster")
	@ConditionalOnMissingBean
	ClusterInfoContributor clusterInfoContributor(ObjectProvider<Cluster> clusters) {
		return new ClusterInfoContributor(clusters.stream().toList());
	}

	/**
	 * A separate management port and a loopback address both show that the user has
	 * restricted who can reach the endpoints, unless a proxy forwards to that address. A
	 * management port is often open to probes and to Prometheus, so it is not enough for
	 * an endpoint that reveals the data of users.
	 */
	private static EndpointAccess access(ApplicationContext context, boolean revealsData) {
		Environment environment = context.getEnvironment();
		// In WebFlux, an endpoint cannot see the request.
		boolean local = MemberLocation.isLoopback(environment.getProperty("server.address"))
				&& !(context instanceof ReactiveWebApplicationContext);
		boolean samePort = ManagementPortType.get(environment) == ManagementPortType.SAME;
		BindResult<Boolean> set = Binder.get(environment)
			.bind("management.endpoint.cluster.require-login", Boolean.class);
		boolean exposed = revealsData
				&& !MemberLocation.isLoopback(environment.getProperty("management.server.address"));
		List<String> roles = Binder.get(environment)
			.bind("management.endpoint.cluster.roles", Bindable.listOf(String.class))
			.orElseGet(List::of);
		return new EndpointAccess(roles, () -> set.orElseGet(() -> samePort ? !local || isProxied() : exposed));
	}

	/** A server that applies forwarding headers removes them, but changes the client. */
	private static boolean isProxied() {
		return RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes current
				&& (!MemberLocation.isLoopback(current.getRequest().getServerName())
						|| !MemberLocation.isLoopback(current.getRequest().getRemoteAddr())
						|| Collections.list(current.getRequest().getHeaderNames())
							.stream()
							.anyMatch(FORWARDING.asMatchPredicate()));
	}

	private static List<ClusterParts> parts(ObjectProvider<Cluster> clusters,
			ObjectProvider<ClusterInstance> instances) {
		return clusters.stream().map((cluster) -> ClusterParts.of(cluster, instances)).toList();
	}

}
