package io.submarine.cluster.internal.event;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventType;

import org.springframework.context.annotation.Configuration;

/** Contains the audit listener of {@code docs/events.md}. */
@Configuration(proxyBeanMethods = false)
class ListenersGuide {

	final List<String> log = new CopyOnWriteArrayList<>();

	@ClusterEventListener(id = "audit", ownEvents = false)
	void audit(ClusterEvent<CacheEvicted> event) {
		this.log.add("%s by %s at revision %s".formatted(event.payload().cache(), event.origin(), event.revision()));
	}

	/** An event. */
	@ClusterEventType("guide.evicted")
	record CacheEvicted(String cache) {

	}

}
