package io.submarine.cluster.internal.event;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventListenerRegistry;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.event.ClusterEventType;

import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;

/** Contains the code snippets of {@code docs/events.md}. */
@Configuration(proxyBeanMethods = false)
class ListenersGuide {

	final Set<String> caches = new ConcurrentSkipListSet<>(List.of("a", "b"));

	final List<String> log = new CopyOnWriteArrayList<>();

	final List<String> printed = new CopyOnWriteArrayList<>();

	final AtomicInteger pages = new AtomicInteger();

	final List<String> bills = new CopyOnWriteArrayList<>();

	@ClusterEventListener
	void evict(CacheEvicted event) {
		this.caches.remove(event.cache());
	}

	@ClusterEventListener(id = "audit", ownEvents = false)
	void audit(ClusterEvent<CacheEvicted> event) {
		this.log.add("%s by %s at revision %s".formatted(event.payload().cache(), event.origin(), event.revision()));
	}

	@ClusterEventListener
	void missed(FeedGap gap) {
		this.caches.clear();
	}

	@ClusterEventListener(condition = "#event.pages > 0 and origin != 'archive'")
	void index(NotePrinted event) {
		this.printed.add(event.noteId());
	}

	@Order(1)
	@ClusterEventListener(id = "pages")
	void count(NotePrinted event) {
		this.pages.addAndGet(event.pages());
	}

	@Order(2)
	@ClusterEventListener(id = "pages")
	void bill(NotePrinted event) {
		this.bills.add("%s pages so far".formatted(this.pages.get()));
	}

	@OnLongPrint
	void warn(NotePrinted event) {
		this.log.add("%s has %s pages".formatted(event.noteId(), event.pages()));
	}

	void reset(ClusterEventPublisher events) {
		events.publish(new CacheEvicted("prices"));
		events.send("python-1", new CacheEvicted("sessions"));
	}

	void reload(ClusterEventListenerRegistry listeners) {
		Lifecycle audit = listeners.get("audit");
		audit.stop();
		this.caches.clear();
		audit.start();
	}

	/** For notes of more than 100 pages. */
	@Retention(RetentionPolicy.RUNTIME)
	@ClusterEventListener(condition = "#payload.pages > 100")
	@interface OnLongPrint {

	}

	/** An event. */
	@ClusterEventType("guide.evicted")
	record CacheEvicted(String cache) {

	}

	/** An event that reports that a note was printed. */
	@ClusterEventType("guide.printed")
	record NotePrinted(String noteId, int pages) {

	}

}
