package io.submarine.examples.fencing;

import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocked;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/**
 * Shows a distributed lock with fencing. The lock allows only one request at a time to
 * update an item. However, an instance that pauses for a long time, for example during
 * garbage collection, can lose the lock without noticing before it writes. To reject such
 * a write, each row stores the fencing token of the most recent lock holder, and the
 * update succeeds only if the request still has that token.
 */
@SpringBootApplication
@RestController
public class StockApplication {

	private final JdbcClient jdbc;

	StockApplication(JdbcClient jdbc) {
		this.jdbc = jdbc;
	}

	@PostMapping("/stock/{item}")
	@ClusterLocked(name = "stock", key = "#item")
	int restock(@PathVariable long item, @RequestParam int amount) {
		long token = ClusterLock.current().orElseThrow().token();

		// Store the token before reading the amount, so that a previous lock holder
		// cannot change the amount after it has been read.
		this.jdbc.sql("update stock set fence = ? where item = ? and fence < ?").params(token, item, token).update();

		int present = this.jdbc.sql("select amount from stock where item = ?")
			.param(item)
			.query(Integer.class)
			.optional()
			.orElseThrow(() -> new ResponseStatusException(HttpStatus.NOT_FOUND, "Item " + item + " not found"));

		// In a real application, this would be work that a single SQL statement cannot
		// do, such as calling a supplier.
		int total = Math.addExact(present, amount);

		int updated = this.jdbc.sql("update stock set amount = ? where item = ? and fence = ?")
			.params(total, item, token)
			.update();
		if (updated == 0) {
			throw new ResponseStatusException(HttpStatus.CONFLICT,
					"The stock was not updated because this request lost its lock. Retry the request.");
		}
		return total;
	}

	public static void main(String[] args) {
		SpringApplication.run(StockApplication.class, args);
	}

}
