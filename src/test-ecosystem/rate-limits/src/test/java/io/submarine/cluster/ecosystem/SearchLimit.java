package io.submarine.cluster.ecosystem;

import java.time.Duration;

import io.github.bucket4j.BucketConfiguration;
import io.submarine.cluster.ratelimit.ClusterProxyManager;

import org.springframework.stereotype.Component;

@Component
class SearchLimit {

	private static final BucketConfiguration LIMIT = BucketConfiguration.builder()
		.addLimit((limit) -> limit.capacity(100).refillIntervally(100, Duration.ofHours(1)))
		.build();

	private final ClusterProxyManager buckets;

	SearchLimit(ClusterProxyManager buckets) {
		this.buckets = buckets;
	}

	boolean isAllowed(String user) {
		return this.buckets.getProxy("search/" + user, () -> LIMIT).tryConsume(1);
	}

}
