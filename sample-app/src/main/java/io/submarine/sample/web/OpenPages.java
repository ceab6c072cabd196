package io.submarine.sample.web;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.metadata.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the origins of the pages that users have open in the key-value store. A page
 * keeps the origin of the server that served it. Without these entries, a server that
 * starts after that server has left the cluster would treat the page as another site.
 * This class is thread-safe.
 */
final class OpenPages {

	private static final Logger log = LoggerFactory.getLogger(OpenPages.class);

	private static final String PREFIX = "pages/";

	/** How long a page can be disconnected, for example on a laptop that is asleep. */
	private static final Duration VALIDITY = Duration.ofDays(7);

	private static final Duration RENEWAL = Duration.ofHours(1);

	private final ClusterMetadataOperations metadata;

	/** The time at which this server has last stored each origin. */
	private final Map<String, Instant> stored = new ConcurrentHashMap<>();

	OpenPages(ClusterMetadataOperations metadata) {
		this.metadata = metadata;
	}

	/**
	 * Stores the origin without blocking, unless it has been stored recently. If the
	 * write fails, the next call repeats it.
	 */
	void add(String origin) {
		Instant now = Instant.now();
		this.stored.values().removeIf((time) -> time.plus(RENEWAL).isBefore(now));
		if (this.stored.putIfAbsent(origin, now) == null) {
			var _ = this.metadata.async()
				.put(key(origin), origin, WriteOptions.expireAfter(VALIDITY))
				.whenComplete((_, failure) -> {
					if (failure != null) {
						this.stored.remove(origin);
						log.debug("Failed to store the origin {}. The write will be retried.", origin, failure);
					}
				});
		}
	}

	/** Reads locally, so that a page can also fail over without a quorum. */
	boolean contains(String origin) {
		try {
			return this.metadata.get(key(origin), String.class, Consistency.LOCAL.options())
				.filter(origin::equals)
				.isPresent();
		}
		catch (ClusterException ex) {
			log.debug("Failed to look up the origin {}, so this request is refused", origin, ex);
			return false;
		}
	}

	/** An origin can contain characters that a key cannot. */
	private static String key(String origin) {
		return PREFIX + UUID.nameUUIDFromBytes(origin.getBytes(StandardCharsets.UTF_8));
	}

}
