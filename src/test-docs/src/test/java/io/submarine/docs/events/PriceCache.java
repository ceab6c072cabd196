package io.submarine.docs.events;

import java.math.BigDecimal;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.event.ClusterEventType;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

@Component
class PriceCache {

	private final Map<Long, BigDecimal> prices = new ConcurrentHashMap<>();

	private final JdbcClient jdbc;

	private final ClusterEventPublisher events;

	PriceCache(JdbcClient jdbc, ClusterEventPublisher events) {
		this.jdbc = jdbc;
		this.events = events;
	}

	BigDecimal getPrice(long product) {
		return this.prices.computeIfAbsent(product, this::loadPrice);
	}

	private BigDecimal loadPrice(long product) {
		return this.jdbc.sql("select price from product where id = ?").param(product).query(BigDecimal.class).single();
	}

	void changePrice(long product, BigDecimal price) {
		this.jdbc.sql("update product set price = ? where id = ?").params(price, product).update();
		this.events.publish(new PriceChanged(product));
	}

	// Called on every instance, including the one that published the event.
	@ClusterEventListener
	void onPriceChanged(PriceChanged event) {
		this.prices.remove(event.product());
	}

	// Called if this instance has missed events that can no longer be delivered.
	@ClusterEventListener
	void onMissedEvents(FeedGap gap) {
		this.prices.clear();
	}

	@ClusterEventType("price-changed")
	record PriceChanged(long product) {

	}

}
