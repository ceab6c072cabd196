package io.submarine.docs.caches;

import java.math.BigDecimal;

import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;

@Service
public class PriceService {

	private final JdbcClient jdbc;

	PriceService(JdbcClient jdbc) {
		this.jdbc = jdbc;
	}

	@Cacheable("prices")
	public BigDecimal getPrice(long product) {
		return this.jdbc.sql("select price from product where id = ?").param(product).query(BigDecimal.class).single();
	}

	@CacheEvict(cacheNames = "prices", key = "#product")
	public void changePrice(long product, BigDecimal price) {
		this.jdbc.sql("update product set price = ? where id = ?").params(price, product).update();
	}

}
