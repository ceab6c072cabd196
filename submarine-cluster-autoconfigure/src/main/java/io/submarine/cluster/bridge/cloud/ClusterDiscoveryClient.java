package io.submarine.cluster.bridge.cloud;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.discovery.ClusterMemberCustomizer;
import io.submarine.cluster.discovery.MemberEvent;

import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.event.EventListener;

/**
 * Finds members by the name of their application, which it also registers for this
 * process. An instance is a member that has a web server and is not suspect.
 */
final class ClusterDiscoveryClient implements DiscoveryClient, ClusterMemberCustomizer {

	private static final String SERVICE = "service";

	private final Cluster cluster;

	private final String application;

	private final ApplicationEventPublisher events;

	private final AtomicLong changes = new AtomicLong();

	ClusterDiscoveryClient(Cluster cluster, String application, ApplicationEventPublisher events) {
		this.cluster = cluster;
		this.application = application;
		this.events = events;
	}

	@Override
	public void customize(Map<String, String> attributes) {
		attributes.putIfAbsent(SERVICE, this.application);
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
		for (ClusterMember member : this.cluster.members().all()) {
			String service = member.attribute(SERVICE);
			if (service != null && member.state() == ClusterMember.State.UP) {
				// A host that URI rejects, such as one with '_', cannot be called.
				member.uri()
					.filter((uri) -> uri.getHost() != null)
					.ifPresent((uri) -> instances.add(new DefaultServiceInstance(member.id(), service, uri.getHost(),
							uri.getPort(), "https".equals(uri.getScheme()), new HashMap<>(member.attributes()))));
			}
		}
		return instances;
	}

	/** Gateways and other users of the instances read them again on this event. */
	@EventListener
	void changed(MemberEvent event) {
		if (event.member().cluster().equals(this.cluster.name())) {
			this.events.publishEvent(new HeartbeatEvent(this, this.changes.incrementAndGet()));
		}
	}

}
