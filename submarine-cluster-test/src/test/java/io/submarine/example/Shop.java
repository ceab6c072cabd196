package io.submarine.example;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import jakarta.annotation.PreDestroy;

import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** The application under test. Its worker tries to write when it is interrupted. */
@SpringBootApplication
@RestController
class Shop implements ApplicationRunner {

	final CompletableFuture<Boolean> mayWork = new CompletableFuture<>();

	final CompletableFuture<Thread> working = new CompletableFuture<>();

	private final ClusterLocks locks;

	private final ClusterMetadataTemplate store;

	private final JdbcTemplate jdbc;

	private final Environment environment;

	Shop(ClusterLocks locks, ClusterMetadataTemplate store, JdbcTemplate jdbc, Environment environment) {
		this.locks = locks;
		this.store = store;
		this.jdbc = jdbc;
		this.environment = environment;
		// A bean that needs a quorum must not block the startup of the other servers.
		store.put("started", true);
	}

	@Override
	public void run(ApplicationArguments arguments) {
		if (this.environment.containsProperty("shop.broken")) {
			throw new IllegalArgumentException("The shop is broken");
		}
		new Thread(this::work, "shop-worker").start();
	}

	private void work() {
		try {
			this.mayWork.get();
			var lock = this.locks.acquire("import");
			this.working.complete(Thread.currentThread());
			try {
				Thread.sleep(Duration.ofMinutes(5).toMillis());
			}
			catch (InterruptedException ex) {
				attempt(() -> this.jdbc.update("INSERT INTO orders VALUES (1)"));
				attempt(lock::close);
			}
		}
		catch (Exception ex) {
			this.working.completeExceptionally(ex);
		}
	}

	@GetMapping("/name")
	String name() {
		return this.environment.getProperty("shop.name");
	}

	@PreDestroy
	void sayGoodbye() {
		attempt(() -> this.store.put("goodbye", true));
	}

	private static void attempt(Runnable write) {
		try {
			write.run();
		}
		catch (RuntimeException ex) {
			// The tests check what was written.
		}
	}

}
