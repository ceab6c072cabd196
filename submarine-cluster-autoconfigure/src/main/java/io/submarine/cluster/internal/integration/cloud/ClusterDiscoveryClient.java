package io.submarine.cluster.internal.integration.cloud;

import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.member.MemberEvent;

import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;

/**
 * A Spring Cloud {@link DiscoveryClient} that looks up cluster members by application
 * name. A member is returned as a service instance if it has a web server, is ready to
 * accept traffic, and is neither drained nor suspected of having failed.
 */
class ClusterDiscoveryClient implements DiscoveryClient {

	private final Cluster cluster;

	private final ApplicationEventPublisher events;

	private final AtomicLong changes = new AtomicLong();

	ClusterDiscoveryClient(Cluster cluster, ApplicationEventPublisher events) {
		this.cluster = cluster;

		this.events = events;
	}

	/**
	 * Returns the lowest precedence. Spring Cloud uses the first discovery client that
	 * returns a non-empty result, so other service registries take priority over the
	 * cluster.
	 */
	@Override
	public int getOrder() {
		return Ordered.LOWEST_PRECEDENCE;
	}

	@Override
	public String description() {
		return "Members of cluster '%s'".formatted(this.cluster.name());
	}

	@Override
	public List<ServiceInstance> getInstances(String serviceId) {
		return instances().stream().filter((instance) -> serviceId.equalsIgnoreCase(instance.getServiceId())).toList();
	}

	@Override
	public List<String> getServices() {
		return instances().stream().map(ServiceInstance::getServiceId).distinct().sorted().toList();
	}

	private List<ServiceInstance> instances() {
		List<ServiceInstance> instances = new ArrayList<>();
		for (ClusterMember member : this.cluster.members().list()) {
			String service = member.attribute(ServiceRegistration.SERVICE);
			if (service != null && member.state() == ClusterMember.State.UP
					&& !"false".equals(member.attribute(ServiceRegistration.READY))) {
				// Skip a member whose host name java.net.URI cannot parse, such as a
				// name that contains '_', because callers could not reach that member.
				Optional.ofNullable(member.uri())
					.filter((uri) -> uri.getHost() != null)
					.ifPresent((uri) -> instances.add(new Instance(member, service, uri)));
			}
		}
		return instances;
	}

	/**
	 * Publishes a {@link HeartbeatEvent} whenever a member changes. Gateways and other
	 * Spring Cloud components respond to that event by reloading the service instances.
	 */
	@EventListener
	void changed(MemberEvent event) {
		if (event.member().cluster().equals(this.cluster.name())) {
			this.events.publishEvent(new HeartbeatEvent(this, this.changes.incrementAndGet()));
		}
	}

	/**
	 * A service instance that represents a cluster member.
	 */
	static final class Instance extends DefaultServiceInstance {

		Instance(ClusterMember member, String service, URI uri) {
			super(member.id(), service, uri.getHost(), uri.getPort(), "https".equals(uri.getScheme()),
					new HashMap<>(member.attributes()));
		}

	}

}
