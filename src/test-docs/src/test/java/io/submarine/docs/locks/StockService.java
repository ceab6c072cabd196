package io.submarine.docs.locks;

import io.submarine.cluster.lock.ClusterLocked;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
public class StockService {

	private final JdbcClient jdbc;

	StockService(JdbcClient jdbc) {
		this.jdbc = jdbc;
	}

	@ClusterLocked(name = "stock", key = "#item")
	@Transactional
	public void restock(long item, int amount) {
		int current = this.jdbc.sql("select amount from stock where item = ?")
			.param(item)
			.query(Integer.class)
			.single();
		this.jdbc.sql("update stock set amount = ? where item = ?").params(current + amount, item).update();
	}

}
