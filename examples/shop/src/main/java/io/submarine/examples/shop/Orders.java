package io.submarine.examples.shop;

import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;

/** Stores orders in the database, and caches how often each product has been sold. */
@Service
class Orders {

	private final JdbcClient jdbc;

	Orders(JdbcClient jdbc) {
		this.jdbc = jdbc;
	}

	@Cacheable("sales")
	public long count(String product) {
		return this.jdbc.sql("select count(*) from orders where product = ?").param(product).query(Long.class).single();
	}

	@CacheEvict(cacheNames = "sales", key = "#product")
	public void place(String product, String customer) {
		this.jdbc.sql("insert into orders (product, customer) values (?, ?)").params(product, customer).update();
	}

}
