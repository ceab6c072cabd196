package io.submarine.cluster.benchmark.product;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.DriverDataSource;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.benchmark.CommandLoop;
import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.metadata.ClusterMetadataOperations;

import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * A process that runs one or more instances of a Spring Boot application in database
 * mode. The fields of the start request are the application's properties.
 */
public final class BootInstances {

	private static final int VALUE_BYTES = 4_000;

	private final List<ConfigurableApplicationContext> contexts = new ArrayList<>();

	private BootInstances() {
	}

	public static void main(String[] arguments) {
		BootInstances process = new BootInstances();
		CommandLoop
			.run(Map.of("start", process::start, "stop", (request) -> process.stop(), "fill", process::fill, "writes",
					(request) -> DatabaseLoads.compareWrites(process.all(Cluster.class), process.all(DataSource.class),
							duration(request)),
					"saturate", (request) -> DatabaseLoads.saturate(process.all(Cluster.class), duration(request)),
					"watch", (request) -> DatabaseLoads.watch(process.all(Cluster.class), duration(request))));
	}

	private static Duration duration(Message request) {
		return Duration.ofMillis(request.number("millis"));
	}

	/** Responds with the size of the stored data as soon as the cluster is available. */
	private Message start(Message request) {
		for (long i = 0; i < request.number("benchmark.instances"); i++) {
			this.contexts.add(new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
				.bannerMode(Banner.Mode.OFF)
				.properties(Map.<String, Object>copyOf(request.fields()))
				.run("--submarine.cluster.data-dir="
						+ Path.of(request.text("benchmark.folder"), ProcessHandle.current().pid() + "-" + i)));
		}
		return Message.of("done").with("megabytes", metadata().get("megabytes", Long.class).orElse(0L));
	}

	private Message stop() {
		this.contexts.forEach(ConfigurableApplicationContext::close);
		return Message.of("done");
	}

	/** Stores random values, which the database cannot compress. */
	private Message fill(Message request) {
		Random random = new Random(1);
		for (long megabyte = 0; megabyte < request.number("megabytes"); megabyte++) {
			CompletableFuture<?>[] puts = new CompletableFuture<?>[1_000_000 / VALUE_BYTES];
			for (int i = 0; i < puts.length; i++) {
				byte[] value = new byte[VALUE_BYTES];
				random.nextBytes(value);
				puts[i] = metadata().async().put("data/" + megabyte + "/" + i, value);
			}
			CompletableFuture.allOf(puts).join();
		}
		metadata().put("megabytes", request.number("megabytes"));
		return Message.of("done");
	}

	private ClusterMetadataOperations metadata() {
		return all(Cluster.class).get(0).metadata().withTimeout(Duration.ofMinutes(1));
	}

	private <T> List<T> all(Class<T> type) {
		return this.contexts.stream().map((context) -> context.getBean(type)).toList();
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

		@Bean
		DataSource dataSource(Environment environment) {
			String url = environment.getRequiredProperty("spring.datasource.url");
			if (!environment.getProperty("benchmark.notify", Boolean.class, true)) {
				// The library uses NOTIFY only with a HikariDataSource.
				return new DriverDataSource(url, null, new Properties(), null, null);
			}
			HikariDataSource dataSource = new HikariDataSource();
			dataSource.setJdbcUrl(url);
			dataSource.setMinimumIdle(0);
			return dataSource;
		}

	}

}
