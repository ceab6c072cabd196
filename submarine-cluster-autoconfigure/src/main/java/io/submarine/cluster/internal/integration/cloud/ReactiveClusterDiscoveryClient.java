package io.submarine.cluster.internal.integration.cloud;

import java.util.List;
import java.util.function.Supplier;

import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;

/**
 * The reactive variant of {@link ClusterDiscoveryClient}, for use by {@code WebClient}
 * and gateways. Because the first lookup can block, all lookups run on Reactor's bounded
 * elastic scheduler instead of the caller's thread.
 */
class ReactiveClusterDiscoveryClient implements ReactiveDiscoveryClient {

	private final ClusterDiscoveryClient blocking;

	ReactiveClusterDiscoveryClient(ClusterDiscoveryClient blocking) {
		this.blocking = blocking;
	}

	@Override
	public int getOrder() {
		return this.blocking.getOrder();
	}

	@Override
	public String description() {
		return this.blocking.description();
	}

	@Override
	public Flux<ServiceInstance> getInstances(String serviceId) {
		return later(() -> this.blocking.getInstances(serviceId));
	}

	@Override
	public Flux<String> getServices() {
		return later(this.blocking::getServices);
	}

	private static <T> Flux<T> later(Supplier<List<T>> lookUp) {
		return Flux.defer(() -> Flux.fromIterable(lookUp.get())).subscribeOn(Schedulers.boundedElastic());
	}

}
