package io.submarine.cluster.internal.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.instance.InstanceMode;
import io.submarine.cluster.internal.instance.OwnNameCheck;
import io.submarine.cluster.internal.instance.ProcessRole;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties.Role;
import io.submarine.cluster.internal.server.CheckedProperties;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

@ExtendWith(OutputCaptureExtension.class)
class ServerListRoleResolverTests {

	private static final String THREE = "10.0.0.1,10.0.0.2,10.0.0.3";

	private static final String ONE_MACHINE = "localhost:6061,localhost:6062,localhost:6063";

	private final String realHome = System.getProperty("user.home");

	@TempDir
	private Path home;

	private @Nullable Path dataDir;

	private @Nullable String bindAddress;

	@BeforeEach
	void useEmptyHome() {
		System.setProperty("user.home", this.home.toString());
	}

	@AfterEach
	void restoreHome() {
		System.setProperty("user.home", this.realHome);
	}

	@Test
	void instanceIsAServerWhenExactlyOneListedAddressIsLocal() {
		ProcessRole processRole = resolve(THREE, Role.AUTO, null, "10.0.0.2");
		assertThat(processRole.server()).isTrue();
		assertThat(processRole.self()).isEqualTo(ServerAddress.parse("10.0.0.2"));
		assertThat(processRole.embedded()).isFalse();
		assertThat(InstanceMode.describe(processRole, processRole.self()))
			.isEqualTo("This instance is server 10.0.0.2:6060 of cluster 'submarine-server' "
					+ "(server list 10.0.0.1:6060, 10.0.0.2:6060, 10.0.0.3:6060): "
					+ "10.0.0.2:6060 is the only listed address that belongs to this machine");
	}

	@Test
	void instanceIsAClientAndReportsWhyWhenNoListedAddressIsLocal() {
		ProcessRole processRole = resolve(THREE, Role.AUTO, null, "10.0.0.9", "127.0.0.1");
		assertThat(processRole.server()).isFalse();
		assertThat(processRole.self()).isNull();
		assertThat(InstanceMode.describe(processRole, null))
			.startsWith("This instance is a client of cluster 'submarine-server' (")
			.endsWith(") belongs to this machine (10.0.0.9, 127.0.0.1)");
	}

	@Test
	void instanceIsAClientWhenSeveralListedAddressesAreLocalUnlessSelfIsSet() {
		ProcessRole client = resolve(ONE_MACHINE, Role.AUTO, null, "localhost");
		assertThat(client.server()).isFalse();
		assertThat(client.reason()).contains("set submarine.cluster.self", "set submarine.cluster.role=client");
		assertThat(client.suspicious()).isTrue();
		ProcessRole server = resolve(ONE_MACHINE, Role.AUTO, "localhost:6062", "localhost");
		assertThat(server.self()).isEqualTo(ServerAddress.parse("localhost:6062"));
	}

	@Test
	void unlistedServerFailsWithAnErrorThatShowsTheLocalAddresses() {
		assertThatExceptionOfType(ClusterStartException.class)
			.isThrownBy(() -> resolve(THREE, Role.SERVER, null, "10.0.0.9", "127.0.0.1"))
			.withMessage("submarine.cluster.role is 'server', but none of the addresses in submarine.server.addr "
					+ "(10.0.0.1:6060, 10.0.0.2:6060, 10.0.0.3:6060) belongs to this machine (10.0.0.9, 127.0.0.1).")
			.satisfies((ex) -> assertThat(ex.action()).contains("submarine.cluster.self")
				.contains("submarine.cluster.bind-address")
				.contains("submarine.cluster.role=client"));
	}

	@Test
	void serverRoleRequiresTheSelfPropertyWhenSeveralListedAddressesAreLocal() {
		assertThatExceptionOfType(ClusterStartException.class)
			.isThrownBy(() -> resolve(ONE_MACHINE, Role.SERVER, null, "localhost"))
			.withMessageContaining("localhost:6061, localhost:6062, localhost:6063")
			.satisfies((ex) -> assertThat(ex.action())
				.isEqualTo("Set submarine.cluster.self to the address of this instance, for example localhost:6061."));
	}

	@ParameterizedTest
	@EnumSource(value = Role.class, names = { "AUTO", "SERVER" })
	void selfAddressIsUsedEvenIfNoLocalInterfaceHasThatAddress(Role role) {
		assertThat(resolve(THREE, role, "10.0.0.3", "172.17.0.2").self()).isEqualTo(ServerAddress.parse("10.0.0.3"));
	}

	@Test
	void serverRoleIsRejectedWhenTheSelfAddressIsNotInTheServerList() {
		assertThatExceptionOfType(ClusterStartException.class)
			.isThrownBy(() -> resolve(THREE, Role.SERVER, "10.0.0.3:6061", "10.0.0.3"))
			.withMessage("submarine.cluster.self is 10.0.0.3:6061, which is not listed in submarine.server.addr "
					+ "(10.0.0.1:6060, 10.0.0.2:6060, 10.0.0.3:6060).");
	}

	@Test
	void autoRoleResolvesToClientWithAWarningWhenTheSelfAddressIsNotListed() throws IOException {
		store("10.0.0.5", THREE + ",10.0.0.5");
		ProcessRole processRole = resolve(THREE, Role.AUTO, "10.0.0.4", "10.0.0.4");
		assertThat(processRole.server()).isFalse();
		assertThat(processRole.suspicious()).isTrue();
		assertThat(processRole.reason()).contains("10.0.0.4:6060, which is not listed in submarine.server.addr");
	}

	@ParameterizedTest
	@CsvSource({ "AUTO,true", "AUTO,false", "SERVER,true", "SERVER,false" })
	void serverRemovedFromTheListIsIdentifiedByItsDataDirectory(Role role, boolean configured) throws IOException {
		this.dataDir = configured ? this.home : null;
		Path directory = store("fd00::4", THREE + ",fd00::4");
		assertThat(List.of(resolve(THREE, role, null, "fd00::4"), resolve(THREE, role, "fd00::4")))
			.allSatisfy((processRole) -> {
				assertThat(processRole.self()).isEqualTo(ServerAddress.parse("fd00::4"));
				assertThat(processRole.servers()).isEqualTo(addresses(THREE));
				assertThat(processRole.reason()).contains(directory.toString());
			});
		assertThat(resolve(THREE, Role.CLIENT, null, "fd00::4").server()).isFalse();
		assertThat(resolve(THREE, Role.AUTO, null, "10.0.0.9").server()).isFalse();
	}

	@Test
	void selfPropertyIsRequiredWhenTheMachineHoldsDataOfSeveralUnlistedServers() throws IOException {
		store("10.0.0.4:1", THREE + ",10.0.0.4:1,10.0.0.4:2");
		store("10.0.0.4:2", THREE + ",10.0.0.4:1,10.0.0.4:2");
		assertThatExceptionOfType(ClusterStartException.class)
			.isThrownBy(() -> resolve(THREE, Role.AUTO, null, "10.0.0.4"))
			.withMessageContaining("10.0.0.4:1, 10.0.0.4:2")
			.satisfies((ex) -> assertThat(ex.action()).startsWith("Set submarine.cluster.self"));
	}

	@Test
	void dataDirectoriesOfOtherLocalInstancesDoNotMakeAnInstanceAServer() throws IOException {
		store("localhost:6064", ONE_MACHINE + ",localhost:6064");
		Files.writeString(store("localhost:6065", THREE).resolve("identity"), "damaged");
		assertThat(resolve(THREE, Role.AUTO, null, "localhost").server()).isFalse();
		assertThat(resolve(ONE_MACHINE, Role.AUTO, null, "localhost").server()).isFalse();
	}

	@Test
	void singleServerUsesItsNewListedAddressInsteadOfTheStoredAddress() throws IOException {
		this.dataDir = this.home;
		store("localhost:6061", "localhost:6061");
		assertThat(resolve("localhost:6062", Role.AUTO, null, "localhost").self())
			.isEqualTo(ServerAddress.parse("localhost:6062"));
	}

	@Test
	void unresolvableHostNameDoesNotDelayStartupWhenTheRoleIsUnambiguous(CapturedOutput log) {
		String servers = "10.0.0.1,10.0.0.2,dead.invalid";
		assertThat(resolve(servers, Role.SERVER, null, "10.0.0.1").server()).isTrue();
		assertThat(resolve("dead.invalid", Role.CLIENT, null).suspicious()).isFalse();
		ProcessRole client = resolve(servers, Role.AUTO, null, "10.0.0.9");
		assertThat(client.suspicious()).isTrue();
		assertThat(client.reason()).contains("cannot be resolved: dead.invalid");
		this.bindAddress = "0.0.0.0";
		assertThat(resolve(servers, Role.AUTO, "dead.invalid").server()).isTrue();
		assertThat(log).doesNotContain("Waiting");
	}

	@Test
	void possibleServerWaitsForUnresolvedHostNamesBeforeBecomingAClient(CapturedOutput log) throws IOException {
		assertThat(resolve("all.invalid", Role.AUTO, null).server()).isFalse();
		String machine = new ServerAddress(MachineName.get() + ".invalid", 0).host();
		assertThat(resolve(THREE + "," + machine, Role.AUTO, null).server()).isFalse();
		store("left.invalid", THREE + ",left.invalid");
		assertThat(resolve(THREE, Role.AUTO, null).server()).isFalse();
		this.dataDir = this.home;
		assertThat(resolve(THREE + ",new.invalid", Role.AUTO, null).server()).isFalse();
		assertThat(log).contains("all.invalid (0 of", machine + " (0 of", "left.invalid (0 of", "new.invalid (0 of");
	}

	@ParameterizedTest
	@CsvSource({ "SERVER,", "AUTO,own.invalid" })
	void serverFailsToStartWhenItsHostNameRemainsUnresolvable(Role role, @Nullable String self) {
		assertThatExceptionOfType(ClusterStartException.class)
			.isThrownBy(() -> resolve(THREE + ",own.invalid", role, self))
			.withMessageEndingWith("still cannot be resolved after 0 seconds: own.invalid.");
	}

	@Test
	void serverWhoseHostNameResolvesToLoopbackBindsAllInterfacesOnlyIfPeersAreRemote() throws IOException {
		assertThat(resolve("debian," + THREE, Role.AUTO, null, "debian").bindAddress()).isEqualTo("0.0.0.0");
		assertThat(resolve("debian,debian:1", Role.AUTO, "debian", "debian").bindAddress()).isNull();
		assertThat(resolve("localhost," + THREE, Role.AUTO, null, "localhost").bindAddress()).isNull();
		assertThat(resolve("127.0.0.1," + THREE, Role.AUTO, null, "127.0.0.1").bindAddress()).isNull();
		store("debian", "debian," + THREE);
		assertThat(resolve("debian", Role.AUTO, null, "debian").bindAddress()).as("while the others still vote")
			.isEqualTo("0.0.0.0");
		this.bindAddress = "10.0.0.4";
		assertThat(resolve("debian", Role.AUTO, null, "debian").bindAddress()).isEqualTo("10.0.0.4");
	}

	@Test
	void hostNameThatResolvesToSeveralMachinesIsRejectedExceptOnClients() {
		for (String self : new String[] { null, "app" }) {
			assertThatExceptionOfType(ClusterStartException.class)
				.isThrownBy(() -> resolve("app", Role.AUTO, self, "app", "10.0.0.1"))
				.withMessageContaining("several machines (10.0.0.1, 10.0.0.2)");
		}
		assertThat(resolve("app", Role.CLIENT, null, "app", "10.0.0.1").server()).isFalse();
	}

	@Test
	void hostNameThatResolvesToSeveralAddressesOfThisMachineIsAccepted() {
		assertThat(resolve("app", Role.AUTO, null, "app", "10.0.0.1", "10.0.0.2").server()).isTrue();
		assertThat(resolve("app", Role.AUTO, null, "app", "fd00::1").server()).isTrue();
	}

	@Test
	void selfPropertyWithoutAServerListIsRejected() {
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(() -> resolve("", Role.AUTO, "10.0.0.1"))
			.withMessage(
					"submarine.cluster.self is '10.0.0.1', which requires server addresses, but submarine.server.addr lists none.");
	}

	@Test
	void clientWarnsWhenItsDataDirectoryBelongsToAListedServer() throws IOException {
		this.dataDir = this.home;
		store("10.0.0.1", THREE);

		assertThat(resolve(THREE, Role.AUTO, null, "10.0.0.9").suspicious()).isTrue();
	}

	@Test
	void clientDetectsWhenAListedHostNameStartsResolvingOnlyToItsMachine() {
		List<String> local = new CopyOnWriteArrayList<>(List.of("app", "10.0.0.1"));
		CompletableFuture<ServerAddress> found = new CompletableFuture<>();
		try (OwnNameCheck check = new OwnNameCheck(Scheduler.SYSTEM,
				() -> new FixedLocalAddresses(local).soleLocal(addresses("app,other")), Duration.ofMillis(1),
				found::complete)) {
			check.start();
			await("a name of several machines").during(Duration.ofMillis(200)).until(() -> !found.isDone());
			local.add("10.0.0.2");

			assertThat(found).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(ServerAddress.parse("app"));
		}
	}

	@Test
	void malformedSelfAddressIsRejectedWithThePropertyName() {
		assertThatExceptionOfType(ClusterStartException.class)
			.isThrownBy(() -> resolve(THREE, Role.SERVER, "10.0.0.3:x", "10.0.0.3"))
			.withMessageContainingAll("submarine.cluster.self", "invalid", "'10.0.0.3:x'");
	}

	@Test
	void explicitClientRoleAppliesEvenIfTheInstanceIsInTheServerList() {
		assertThat(resolve(THREE, Role.CLIENT, "10.0.0.2", "10.0.0.2").server()).isFalse();
	}

	@ParameterizedTest
	@EnumSource(value = Role.class, names = { "AUTO", "SERVER" })
	void instanceWithoutAServerListRunsAsASingleInstanceCluster(Role role) {
		ProcessRole processRole = resolve("", role, null, "127.0.0.1");
		assertThat(processRole.embedded()).isTrue();
		assertThat(InstanceMode.describe(processRole, ServerAddress.parse("127.0.0.1:40000")))
			.isEqualTo("This instance runs cluster 'submarine-server' as a single-instance cluster at 127.0.0.1:40000: "
					+ "submarine.server.addr lists no servers");
	}

	@Test
	void clientRoleWithoutAServerListIsRejected() {
		assertThatExceptionOfType(ClusterStartException.class)
			.isThrownBy(() -> resolve("", Role.CLIENT, null, "127.0.0.1"))
			.withMessageContainingAll("submarine.cluster.role", "'client'", "submarine.server.addr lists none");
	}

	@Test
	void serversWarnOfAnEvenNumberOfServers() {
		assertThat(resolve("10.0.0.1,10.0.0.2", Role.AUTO, null, "10.0.0.1").warning()).isEqualTo(
				"Cluster 'submarine-server' has 2 servers, but it tolerates no more failures than a cluster of 1, "
						+ "because a majority of the servers must be running. Use an odd number of servers.");
		assertThat(resolve("10.0.0.1,10.0.0.2", Role.AUTO, null, "10.0.0.9").warning()).isNull();
		assertThat(resolve(THREE, Role.AUTO, null, "10.0.0.1").warning()).isNull();
		assertThat(resolve("", Role.AUTO, null, "10.0.0.1").warning()).isNull();
	}

	@Test
	void onlyInterfaceAndLoopbackAddressesAreDetectedAsLocal() {
		LocalAddresses local = new LocalAddresses();
		assertThat(local.describe()).contains("127.0.0.1").allMatch(local::isLocal);
		assertThat(local.isLocal("localhost")).isTrue();
		assertThat(local.isLocal("127.0.0.7")).isTrue();
		assertThat(local.isLocal("192.0.2.1")).isFalse();
		assertThat(local.isLocal("no-such-host.invalid")).isFalse();
	}

	private Path store(String server, String voters) throws IOException {
		String address = ServerAddress.parse(server).toString();
		Path directory = (this.dataDir != null) ? this.dataDir.resolve("submarine-server")
				: this.home.resolve(".submarine-cluster/submarine-server/" + address.replaceAll("[\\[\\]:]+", "_"));
		List<String> peers = addresses(voters).stream().map((voter) -> PeerIds.of(voter, 7).toString()).toList();
		CheckedProperties.write(Files.createDirectories(directory).resolve("identity"),
				Map.of("server", address, "voters", String.join(",", peers)));
		return directory;
	}

	private ProcessRole resolve(String servers, Role role, @Nullable String self, String... local) {
		return new ServerListRoleResolver(ClusterName.SUBMARINE, new FixedLocalAddresses(List.of(local)), this.dataDir,
				this.bindAddress, Duration.ofMillis(100))
			.resolve(addresses(servers), role, self);
	}

	private static List<ServerAddress> addresses(String servers) {
		return Stream.of(servers.split(",")).filter((server) -> !server.isEmpty()).map(ServerAddress::parse).toList();
	}

	private static final class FixedLocalAddresses extends LocalAddresses {

		private final List<String> addresses;

		FixedLocalAddresses(List<String> addresses) {
			this.addresses = addresses;
		}

		@Override
		public boolean isLocal(String host) {
			return Set.copyOf(this.addresses).contains(host);
		}

		@Override
		public boolean isKnown(String host) {
			return !host.endsWith(".invalid");
		}

		@Override
		public boolean isLoopback(String host) {
			return Set.of("localhost", "127.0.0.1", "debian").contains(host);
		}

		@Override
		public List<String> addresses(String host) {
			return host.equals("app") ? List.of("10.0.0.1", "10.0.0.2", "fd00::1") : List.of();
		}

		@Override
		public List<String> describe() {
			return this.addresses;
		}

	}

}
