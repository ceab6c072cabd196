package io.submarine.cluster.benchmark.application;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.benchmark.client.ClientProgram;
import io.submarine.cluster.benchmark.client.Trial;
import io.submarine.cluster.benchmark.client.Workload;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCache;
import org.springframework.cache.support.SimpleCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;

/** A process of the application, which runs the workloads of its active profiles. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableCaching
@EnableScheduling
@Import({ Web.class, Stomp.class, Library.class, Crowds.class, Annotated.Calls.class, Annotated.Work.class,
		Annotated.Listener.class, Redis.class, Sql.class, OrderTransactions.class })
public class FeatureApplication {

	/** The profiles in which the application uses this library. */
	static final String LIBRARY = "server | client | database";

	public static void main(String[] arguments) {
		ApplicationContext context = SpringApplication.run(FeatureApplication.class, arguments);
		Map<String, Workload> workloads = new HashMap<>();
		context.getBeanProvider(Workloads.class).forEach((bean) -> bean.addTo(workloads));
		ClientProgram.run(workloads, Map.of("settle", (request) -> {
			context.getBeanProvider(Cluster.class)
				.ifAvailable((cluster) -> settle(cluster, ServerAddress.parse(request.text("leader"))));
			return Message.of("done");
		}, "serves-as-follower", (request) -> Message.of("done")
			.with("answer", context.getBean(Cluster.class).server().orElseThrow().view().role() == RaftRole.FOLLOWER)));
	}

	private static void settle(Cluster cluster, ServerAddress leader) {
		cluster.metadata().withTimeout(Duration.ofMinutes(1)).put("ready", true);
		cluster.server()
			.filter((server) -> server.view().role() == RaftRole.LEADER && server.reachableServers().contains(leader)
					&& !server.address().equals(leader))
			.ifPresent((server) -> server.transferLeadership(leader, Duration.ofSeconds(30)).join());
	}

	/** Returns a cache that reports the evictions that reach the listening process. */
	@Bean
	CacheManager cacheManager() {
		SimpleCacheManager manager = new SimpleCacheManager();
		manager.setCaches(List.of(new ConcurrentMapCache("orders") {

			@Override
			public void evict(Object key) {
				evictIfPresent(key);
			}

			@Override
			public boolean evictIfPresent(Object key) {
				boolean present = super.evictIfPresent(key);
				Trial trial = Trial.current();
				if (trial != null && trial.listens()) {
					trial.received((Long) key);
				}
				return present;
			}

		}));
		return manager;
	}

	/** A bean that contributes workloads, by the names that the rows use. */
	interface Workloads {

		void addTo(Map<String, Workload> all);

	}

}
