package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.testing.Addresses;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests instances that are mistakenly configured with the address of another cluster.
 */
@Tag("server")
class ForeignClusterTests {

	private final List<String> addresses = Addresses.onLoopback(5).stream().map(ServerAddress::toString).toList();

	@TempDir
	private Path directory;

	@Test
	void serverWhoseListOverlapsAnotherClusterCannotReadOrWriteThatClustersData() {
		server(0, "01").run((first) -> server(1, "01").run((production) -> {
			ClusterMetadataOperations real = production.getBean(ClusterMetadataOperations.class);
			real.put("customer", "real");

			// The timeout exceeds the three seconds after which a client accepts any data
			// set that it has found.
			server(2, "123").withPropertyValues("submarine.cluster.operation-timeout=5s").run((context) -> {
				Cluster staging = context.getBean(Cluster.class);
				awaitReason(staging, "does not join that cluster");
				CompletableFuture<?> read = CompletableFuture
					.supplyAsync(() -> staging.metadata().get("customer", String.class), Thread.ofPlatform()::start);

				assertThatExceptionOfType(NotAppliedException.class)
					.isThrownBy(() -> staging.metadata().put("customer", "test"));
				assertThat(read).failsWithin(Duration.ofSeconds(30));
			});
			assertThat(real.get("customer", String.class)).contains("real");
		}));
	}

	@Test
	void serversAndClientsOfAnotherEnvironmentAreRejectedAndReportTheReason() {
		String reason = "belongs to environment 'production', but the caller belongs to environment 'staging'";
		server(0, "0").withPropertyValues("submarine.cluster.environment=production").run((production) -> {
			server(1, "012").withPropertyValues("submarine.cluster.environment=staging")
				.run((staging) -> awaitReason(staging.getBean(Cluster.class), reason));
			client("staging").run((staging) -> awaitReason(staging.getBean(Cluster.class), reason));
			client("").run((unnamed) -> awaitReason(unnamed.getBean(Cluster.class),
					"belongs to environment 'production', but the caller belongs to no environment"));
			client("production")
				.run((context) -> assertThat(context.getBean(Cluster.class).metadata().get("a", String.class))
					.isEmpty());
		});
	}

	@Test
	void serverWithADifferentSecretReportsRejectedConnections() {
		String secret = "submarine.cluster.security.secret=0123456789abcdeffedcba9876543210";
		server(0, "01").withPropertyValues(secret)
			.run((first) -> server(1, "01").withPropertyValues(secret + "g")
				.run((second) -> awaitReason(second.getBean(Cluster.class),
						"Connections between this server and other servers are rejected")));
	}

	/**
	 * The duplicate advertises the address of a running server, but connections to that
	 * address still reach the original.
	 */
	@Test
	@EnabledOnOs(value = OS.LINUX, disabledReason = "needs more than one loopback address")
	void serverWithADuplicateAddressDoesNotOverwriteTheOriginalsRegistration() {
		server(0, "01").run((first) -> server(1, "01").run((blue) -> {
			ClusterMetadataOperations metadata = blue.getBean(ClusterMetadataOperations.class);
			String key = "_cluster/servers/" + this.addresses.get(1);
			metadata.put("kept", "v");
			await().atMost(Duration.ofSeconds(30)).until(() -> metadata.get(key, Object.class).isPresent());
			Optional<Object> registered = metadata.get(key, Object.class);

			server(1, "01")
				.withPropertyValues("submarine.cluster.bind-address=127.0.0.2", "spring.application.name=green",
						"submarine.cluster.data-dir=" + this.directory.resolve("green"))
				.run((green) -> {
					assertThat(green.getBean(Cluster.class).metadata().get("kept", String.class)).contains("v");
					await().during(Duration.ofSeconds(2))
						.until(() -> metadata.get(key, Object.class).equals(registered));
				});
		}));
	}

	private static void awaitReason(Cluster cluster, String reason) {
		await().atMost(Duration.ofSeconds(30))
			.untilAsserted(() -> assertThat(cluster.view().detail()).contains(reason));
	}

	private ApplicationContextRunner client(String environment) {
		return process("0").withPropertyValues("submarine.cluster.role=client",
				"submarine.cluster.environment=" + environment);
	}

	private ApplicationContextRunner server(int self, String list) {
		return process(list).withPropertyValues("submarine.cluster.self=" + this.addresses.get(self),
				"submarine.cluster.data-dir=" + this.directory.resolve("server-" + self));
	}

	private ApplicationContextRunner process(String list) {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class))
			.withPropertyValues("submarine.cluster.operation-timeout=30s",
					"submarine.server.addr=" + list.chars()
						.mapToObj((digit) -> this.addresses.get(digit - '0'))
						.collect(Collectors.joining(",")));
	}

}
