package io.submarine.cluster.benchmark.product;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

import com.zaxxer.hikari.HikariDataSource;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.benchmark.CommandLoop;
import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.benchmark.client.ClientProgram;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * A process that starts and stops a Spring Boot application on request. The fields of the
 * start request are the application's properties.
 */
public final class BootInstance {

	private static final int VALUE_BYTES = 4_000;

	private @Nullable ConfigurableApplicationContext context;

	private BootInstance() {
	}

	public static void main(String[] arguments) {
		BootInstance instance = new BootInstance();
		CommandLoop.run(Map.of("start", instance::start, "stop", (request) -> instance.stop(), "fill", instance::fill,
				"servers", (request) -> Message.of("done").with("count", instance.cluster().view().servers().size()),
				"load", (request) -> ClientProgram.load(new ProductTarget(instance.cluster().metadata().async()))
					.carryOut(request)));
	}

	/** Responds with the size of the stored data as soon as the cluster is available. */
	private Message start(Message request) {
		this.context = new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.bannerMode(Banner.Mode.OFF)
			.properties(Map.<String, Object>copyOf(request.fields()))
			.run();
		return Message.of("done").with("megabytes", metadata().get("megabytes", Long.class).orElse(0L));
	}

	private Message stop() {
		Objects.requireNonNull(this.context).close();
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
				puts[i] = cluster().metadata().async().put("data/" + megabyte + "/" + i, value);
			}
			CompletableFuture.allOf(puts).join();
		}
		metadata().put("megabytes", request.number("megabytes"));
		return Message.of("done");
	}

	private ClusterMetadataOperations metadata() {
		return cluster().metadata().withTimeout(Duration.ofMinutes(1));
	}

	private Cluster cluster() {
		return Objects.requireNonNull(this.context).getBean(Cluster.class);
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

		@Bean
		@ConditionalOnProperty("spring.datasource.url")
		HikariDataSource dataSource(Environment environment) {
			HikariDataSource dataSource = new HikariDataSource();
			dataSource.setJdbcUrl(environment.getRequiredProperty("spring.datasource.url"));
			return dataSource;
		}

	}

}
