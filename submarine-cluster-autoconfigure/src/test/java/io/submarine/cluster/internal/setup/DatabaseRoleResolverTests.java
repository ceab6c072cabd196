package io.submarine.cluster.internal.setup;

import java.util.List;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.instance.ProcessRole;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties.Role;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the address of an instance whose database runs on the host "shop". */
class DatabaseRoleResolverTests {

	@Test
	void instanceAdvertisesAReachableAddressAndListensOnAllInterfaces() {
		ProcessRole role = resolve(null, List.of(), "127.0.0.1", "fe80:0:0:0:0:0:0:1", "10.0.0.2");
		assertThat(role.server()).isTrue();
		assertThat(role.self()).isEqualTo(ServerAddress.parse("10.0.0.2:8080"));
	}

	@Test
	void configuredAddressOverridesTheDetectedAddress() {
		assertThat(resolve("10.0.0.3:7000", List.of(), "10.0.0.2").self())
			.isEqualTo(ServerAddress.parse("10.0.0.3:7000"));
	}

	@Test
	void addressDetectionPrefersTheRouteToTheDatabaseUnlessItIsLoopback() {
		List<String> own = List.of("198.51.100.2", "10.0.0.2", "127.0.0.1");
		assertThat(new DatabaseRoleResolver(ClusterName.SUBMARINE, new Machine(List.of("10.0.0.1"), own))
			.detectHost("shop")).isEqualTo("10.0.0.2");
		assertThat(new DatabaseRoleResolver(ClusterName.SUBMARINE, new Machine(List.of("127.0.0.1"), own))
			.detectHost("shop")).isEqualTo("198.51.100.2");
	}

	@Test
	void addressDetectionIgnoresTheDockerBridgeToALocalDatabase() {
		Machine machine = new Machine(List.of("172.17.0.5"), List.of("10.0.0.2", "172.17.0.1"));
		assertThat(new DatabaseRoleResolver(ClusterName.SUBMARINE, machine).detectHost("shop")).isEqualTo("10.0.0.2");
	}

	@Test
	void machineWithoutADefaultRouteUsesTheDockerBridgeOnlyAsALastResort() {
		assertThat(resolve(null, List.of("127.0.0.1"), "172.17.0.1", "10.0.0.2").self())
			.isEqualTo(ServerAddress.parse("10.0.0.2:8080"));
		assertThat(resolve(null, List.of("127.0.0.1"), "172.17.0.1", "127.0.0.1").self())
			.isEqualTo(ServerAddress.parse("172.17.0.1:8080"));
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|',
			value = { "jdbc:postgresql://db_1:5432,db_2:5432/shop?user=a@b | db_1",
					"jdbc:mysql:replication://ann:secret@db.internal/shop | db.internal",
					"jdbc:mariadb://[fd00::1]/shop | [fd00::1]", "jdbc:postgresql:///shop?socketFactory=x |",
					"jdbc:h2:mem:shop |", "${UNDEFINED} |" })
	void databaseHostIsReadFromTheUrl(String url, @Nullable String host) {
		assertThat(DatabaseSetup.databaseHost(new MockEnvironment().withProperty("spring.datasource.url", url)))
			.isEqualTo(host);
	}

	private static ProcessRole resolve(@Nullable String self, List<String> named, String... local) {
		return new DatabaseRoleResolver(ClusterName.SUBMARINE, new Machine(named, List.of(local))).resolve(Role.AUTO,
				self, null, "shop", 8080);
	}

	private static final class Machine extends LocalAddresses {

		private final List<String> named;

		private final List<String> local;

		Machine(List<String> named, List<String> local) {
			this.named = named;
			this.local = local;
		}

		@Override
		public boolean isLocal(String host) {
			return this.local.contains(host);
		}

		@Override
		public String interfaceName(String address) {
			return address.equals("172.17.0.1") ? "docker0" : "eth0";
		}

		@Override
		public boolean isKnown(String host) {
			return true;
		}

		@Override
		public boolean isLoopback(String host) {
			return host.startsWith("127.");
		}

		@Override
		public List<String> addresses(String host) {
			assertThat(host).as("the only name that may be resolved").isEqualTo("shop");
			return this.named;
		}

		@Override
		public String sourceAddress(List<String> addresses, int port) {
			if (addresses.contains("172.17.0.5")) {
				return "172.17.0.1";
			}
			return addresses.contains("10.0.0.1") ? "10.0.0.2" : "127.0.0.1";
		}

		@Override
		public List<String> describe() {
			return this.local;
		}

	}

}
