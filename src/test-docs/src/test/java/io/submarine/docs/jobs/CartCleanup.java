package io.submarine.docs.jobs;

import java.time.OffsetDateTime;
import java.time.ZoneOffset;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

@Component
class CartCleanup {

	private final JdbcClient jdbc;

	CartCleanup(JdbcClient jdbc) {
		this.jdbc = jdbc;
	}

	@Scheduled(cron = "0 0 2 * * *", zone = "UTC", scheduler = "clusterScheduler")
	void deleteExpiredCarts() {
		this.jdbc.sql("delete from cart where expires_at < ?").param(OffsetDateTime.now(ZoneOffset.UTC)).update();
	}

}
