package io.submarine.cluster.autoconfigure;

import java.util.List;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.autoconfigure.ClusterProperties.Role;
import io.submarine.cluster.internal.node.ProcessRole;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The address of an instance under the name "shop". */
class InstanceRoleTests {

	@Test
	void instanceTakesItsAddressUnderTheNameAndListensOnAll() {
		ProcessRole role = resolve(null, List.of("10.0.0.1", "10.0.0.2"), "172.17.0.2", "10.0.0.2");
		assertThat(role.server()).isTrue();
		assertThat(role.self()).isEqualTo(ServerAddress.parse("10.0.0.2:7000"));
		assertThat(role.bindAddress()).isEqualTo("0.0.0.0");
	}

	@Test
	void instanceThatIsNotListedYetTakesAnAddressThatOthersCanReach() {
		assertThat(resolve(null, List.of(), "127.0.0.1", "fe80:0:0:0:0:0:0:1", "10.0.0.2").self())
			.isEqualTo(ServerAddress.parse("10.0.0.2:7000"));
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(() -> resolve(null, List.of(), "127.0.0.1"))
			.withMessage(
					"Cannot determine the address of this instance because this machine has no address that other machines can reach. Its addresses are: 127.0.0.1.");
	}

	@Test
	void instanceThatIsNotListedYetPrefersTheNetworkOfTheListedInstances() {
		assertThat(resolve(null, List.of("10.0.0.1"), "172.17.0.1", "10.0.0.2").self())
			.isEqualTo(ServerAddress.parse("10.0.0.2:7000"));
	}

	@Test
	void instancesOnOneMachineNeedTheirAddresses() {
		List<String> named = List.of("127.0.0.2", "127.0.0.3");
		assertThatExceptionOfType(ClusterStartException.class)
			.isThrownBy(() -> resolve(null, named, "127.0.0.2", "127.0.0.3"))
			.satisfies((ex) -> assertThat(ex.action()).contains("submarine.cluster.self"));
		assertThat(resolve("127.0.0.3", named, "127.0.0.2", "127.0.0.3").self())
			.isEqualTo(ServerAddress.parse("127.0.0.3:7000"));
	}

	@Test
	void selfIsNeitherTheNameNorOnAnotherPort() {
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(() -> resolve("shop", List.of()))
			.withMessage(
					"submarine.cluster.self is shop, which does not identify a single instance. The value must not be the shared DNS name or a wildcard address.");
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(() -> resolve("10.0.0.2:6060", List.of()))
			.withMessageContaining(
					"10.0.0.2:6060, but with DNS discovery all instances must use the same port, which is 7000");
	}

	@Test
	void nameWithBothFamiliesListsEachInstanceOnce() {
		List<ServerAddress> both = List.of(ServerAddress.parse("10.0.0.1"), ServerAddress.parse("fd00::1"));
		assertThat(InstanceRole.ofSameFamily(both, ServerAddress.parse("fd00::2"))).containsExactly(both.get(1));
		assertThat(InstanceRole.ofSameFamily(both, ServerAddress.parse("10.0.0.2"))).containsExactly(both.get(0));
	}

	@Test
	void databaseModePrefersTheNetworkOfADatabaseThatIsNotOnLoopback() {
		List<String> own = List.of("198.51.100.2", "10.0.0.2", "127.0.0.1");
		assertThat(new InstanceRole(ClusterName.SUBMARINE, new Machine(List.of("10.0.0.1"), own)).detectHost("shop"))
			.isEqualTo("10.0.0.2");
		assertThat(new InstanceRole(ClusterName.SUBMARINE, new Machine(List.of("127.0.0.1"), own)).detectHost("shop"))
			.isEqualTo("198.51.100.2");
	}

	@Test
	void movedInstanceAlsoPrefersTheNetworkOfTheDatabase() {
		Machine machine = new Machine(List.of("10.0.0.1"), List.of("198.51.100.2", "10.0.0.2"));
		assertThat(new InstanceRole(ClusterName.SUBMARINE, machine).hostDetector("shop").get()).isEqualTo("10.0.0.2");
	}

	@Test
	void databaseInAContainerOfThisMachineIsNoHint() {
		Machine machine = new Machine(List.of("172.17.0.5"), List.of("10.0.0.2", "172.17.0.1"));
		assertThat(new InstanceRole(ClusterName.SUBMARINE, machine).detectHost("shop")).isEqualTo("10.0.0.2");
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|',
			value = { "jdbc:postgresql://db_1:5432,db_2:5432/shop?user=a@b | db_1",
					"jdbc:mysql:replication://ann:secret@db.internal/shop | db.internal",
					"jdbc:mariadb://[fd00::1]/shop | [fd00::1]", "jdbc:postgresql:///shop?socketFactory=x |",
					"jdbc:h2:mem:shop |", "${UNDEFINED} |" })
	void databaseHostIsReadFromTheUrl(String url, @Nullable String host) {
		assertThat(DatabaseMode.databaseHost(new MockEnvironment().withProperty("spring.datasource.url", url)))
			.isEqualTo(host);
	}

	@Test
	void instanceMovesOnlyIfItsMachineHasLostTheAddress() {
		assertThat(new MachineRoutes(ServerAddress.parse("127.0.0.1:7000"), () -> "10.0.0.2").movedTo()).isNull();
		assertThat(new MachineRoutes(ServerAddress.parse("203.0.113.7:7000"), () -> "10.0.0.2").movedTo())
			.isEqualTo(ServerAddress.parse("10.0.0.2:7000"));
	}

	private static ProcessRole resolve(@Nullable String self, List<String> named, String... local) {
		return new InstanceRole(ClusterName.SUBMARINE, new Machine(named, List.of(local)))
			.resolve(ServerAddress.parse("shop:7000"), Role.AUTO, self, null);
	}

	private record Machine(List<String> named, List<String> local) implements LocalAddresses {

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
			return host.equals("shop") ? this.named : List.of();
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
