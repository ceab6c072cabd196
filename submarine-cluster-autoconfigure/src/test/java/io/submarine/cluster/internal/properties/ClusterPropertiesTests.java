package io.submarine.cluster.internal.properties;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.submarine.cluster.internal.properties.ClusterProperties.Role;
import io.submarine.cluster.internal.setup.PropertyBinder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.core.env.PropertySource;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

class ClusterPropertiesTests {

	private final MockEnvironment environment = new MockEnvironment();

	@Test
	void propertiesAreBoundAgainOnlyIfAValueHasChanged() {
		MockEnvironment changing = new MockEnvironment().withProperty("submarine.cluster.environment", "${rack}")
			.withProperty("rack", "a");
		assertThat(PropertyBinder.bind(ClusterName.SUBMARINE, changing))
			.isSameAs(PropertyBinder.bind(ClusterName.SUBMARINE, changing));
		changing.setProperty("rack", "b");
		assertThat(PropertyBinder.bind(ClusterName.SUBMARINE, changing).environment()).isEqualTo("b");
		changing.getPropertySources().addFirst(new PropertySource<>("not enumerable") {

			@Override
			public Object getProperty(String name) {
				return name.equals("submarine.cluster.security.secret[0]") ? "late" : null;
			}

		});
		assertThat(PropertyBinder.bind(ClusterName.SUBMARINE, changing).security().secret()).containsExactly("late");
	}

	@Test
	void heartbeatIntervalDefaultsToOneThirdOfTheTimeout() {
		assertThat(submarine().effectiveHeartbeatInterval()).hasSeconds(3);
		this.environment.setProperty("submarine.cluster.heartbeat-timeout", "1500ms");
		assertThat(submarine().effectiveHeartbeatInterval()).hasMillis(500);
		this.environment.setProperty("submarine.cluster.heartbeat-interval", "100ms");
		assertThat(submarine().effectiveHeartbeatInterval()).hasMillis(100);
	}

	@Test
	void workbenchClusterUsesTheSharedValuesByDefault() {
		this.environment.withProperty("submarine.cluster.enabled", "false")
			.withProperty("submarine.cluster.role", "server")
			.withProperty("submarine.cluster.data-dir", "data")
			.withProperty("submarine.cluster.environment", "staging")
			.withProperty("submarine.cluster.stall-timeout", "11s");
		assertThat(workbench()).isEqualTo(submarine());
		assertThat(ClusterName.WORKBENCH.isEnabled(this.environment)).isFalse();
	}

	@Test
	void workbenchPropertiesAffectOnlyTheWorkbenchCluster() {
		this.environment.setProperty("submarine.cluster.enabled", "false");
		ClusterProperties before = submarine();
		this.environment.withProperty("workbench.cluster.enabled", "true")
			.withProperty("workbench.cluster.role", "server")
			.withProperty("workbench.cluster.self", "a:1")
			.withProperty("workbench.cluster.bind-address", "b:2")
			.withProperty("workbench.cluster.data-dir", "data")
			.withProperty("workbench.cluster.restore-from", "backup");
		assertThat(workbench()).extracting("enabled", "role", "self", "bindAddress", "dataDir", "restoreFrom")
			.containsExactly(true, Role.SERVER, "a:1", "b:2", Path.of("data"), Path.of("backup"));
		assertThat(ClusterName.WORKBENCH.isEnabled(this.environment)).isTrue();
		assertThat(submarine()).isEqualTo(before);
	}

	@Test
	void workbenchClusterInheritsSelfOnlyIfItsServerListContainsTheAddress() {
		this.environment.withProperty("submarine.server.addr", "a:1")
			.withProperty("submarine.cluster.self", "a:1")
			.withProperty("workbench.server.addr", "a:2");
		assertThat(workbench().self()).isNull();
		this.environment.setProperty("submarine.cluster.self", "a:2");
		assertThat(workbench().self()).isEqualTo("a:2");
	}

	@Test
	void messagesAboutTheWorkbenchClusterNameOnlyPropertiesThatExist() {
		assertThat(ClusterName.WORKBENCH.property("self")).isEqualTo("workbench.cluster.self");
		assertThat(ClusterName.WORKBENCH.property("security.secret")).isEqualTo("submarine.cluster.security.secret");
	}

	@Test
	void heartbeatTimeoutBelowOneSecondRequiresAnExplicitInterval() {
		this.environment.setProperty("submarine.cluster.heartbeat-timeout", "30");
		assertThatException().isThrownBy(this::submarine)
			.havingRootCause()
			.withMessageContaining("heartbeat-timeout is 30 ms");
		this.environment.setProperty("submarine.cluster.heartbeat-interval", "10ms");
		assertThat(submarine().heartbeatTimeout()).hasMillis(30);
	}

	@ParameterizedTest
	@ValueSource(strings = { "heartbeat-timeout", "heartbeat-interval", "election-timeout", "stall-timeout",
			"operation-timeout", "await-quorum", "jobs.max-delay", "jobs.long-run-threshold" })
	void absurdDurationIsRejectedWithItsLimit(String name) {
		this.environment.setProperty("submarine.cluster." + name, "99999d");
		assertThatException().isThrownBy(this::submarine)
			.havingRootCause()
			.withMessageStartingWith("submarine.cluster." + name + " is 2399976.0 hours, but must be between 0 and ");
	}

	@ParameterizedTest
	@ValueSource(strings = { "submarine.cluster.data-dir", "submarine.cluster.restore-from",
			"submarine.cluster.environment", "submarine.cluster.member.id", "submarine.cluster.web.namespace",
			"submarine.cluster.security.secret-file", "submarine.cluster.security.ssl.bundle",
			"workbench.cluster.data-dir" })
	void nameOrPathWithStrayTextIsRejected(String property) {
		for (String value : List.of("shop ", "shop\n", "\u00a0shop", "\"shop\"", "'shop'", "shop # the default")) {
			this.environment.setProperty(property, value);
			assertThatException().isThrownBy(this::submarine).withMessageStartingWith(property + " is [" + value + "]");
		}
	}

	@Test
	void pathMayContainSpacesAndMayContainAnythingIfItExists(@TempDir Path directory) throws IOException {
		for (Path path : List.of(directory.resolve("Bob's C# files"),
				Files.createDirectory(directory.resolve("a #1")))) {
			this.environment.setProperty("submarine.cluster.data-dir", path.toString());
			assertThat(submarine().dataDir()).isEqualTo(path);
		}
	}

	@Test
	void tildeInAPathIsTheHomeDirectory() {
		this.environment.withProperty("submarine.cluster.data-dir", "~/shop")
			.withProperty("submarine.cluster.security.secret-file", "~/shop/secret");
		Path shop = Path.of(System.getProperty("user.home"), "shop");
		assertThat(submarine().dataDir()).isEqualTo(shop);
		assertThat(submarine().security().secretFile()).isEqualTo(shop.resolve("secret"));
	}

	private ClusterProperties submarine() {
		return PropertyBinder.bind(ClusterName.SUBMARINE, this.environment);
	}

	private ClusterProperties workbench() {
		return PropertyBinder.bind(ClusterName.WORKBENCH, this.environment);
	}

}
