package io.submarine.cluster.internal.properties;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.submarine.cluster.ClusterStartException;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Settings for cache invalidation across instances.
 *
 * @param caches Names of the local Spring caches to invalidate across the cluster. When
 * an instance updates or evicts an entry in one of these caches, the entry is evicted on
 * all other instances.
 */
@ConfigurationProperties(SharedCacheProperties.PREFIX)
public record SharedCacheProperties(@DefaultValue Set<String> caches) {

	static final String PREFIX = "submarine.cluster";

	public SharedCacheProperties {
		if (caches.stream().anyMatch((name) -> name.contains("*"))) {
			throw new ClusterStartException(
					"%s.caches is %s, but does not support wildcards.".formatted(PREFIX, caches),
					"List the names of the caches, separated by commas.");
		}
		// A space may separate two names, or be part of one.
		caches = caches.stream()
			.flatMap((name) -> Stream.concat(Stream.of(name), Stream.of(StringUtils.tokenizeToStringArray(name, " "))))
			.collect(Collectors.toUnmodifiableSet());
	}

	/**
	 * Binds the properties for conditions and post-processors, which run before ordinary
	 * beans can be created.
	 */
	public static SharedCacheProperties of(Environment environment) {
		return Binder.get(environment).bindOrCreate(PREFIX, SharedCacheProperties.class);
	}

}
