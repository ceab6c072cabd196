package io.submarine.cluster.internal.properties;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ServerAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

class ServerAddressesTests {

	private static final String PROPERTY = "submarine.server.addr";

	private final MockEnvironment environment = new MockEnvironment();

	@ParameterizedTest
	@ValueSource(strings = { "10.0.0.1:6061,server-2,[fd00::3]:6063,fd00::4",
			"10.0.0.1:6061, server-2:6060, [fd00::3]:6063, [fd00::4]",
			"  10.0.0.1:6061 ,\tserver-2 ,  [fd00::3]:6063,[fd00::4]:6060  " })
	void parsesHostNamesIpv4AndIpv6WithOptionalPortsAndWhitespace(String list) {
		this.environment.setProperty(PROPERTY, list);
		assertThat(ServerAddresses.read(this.environment, PROPERTY)).containsExactly(
				new ServerAddress("10.0.0.1", 6061), new ServerAddress("server-2", 6060),
				new ServerAddress("fd00::3", 6063), new ServerAddress("fd00::4", 6060));
	}

	@Test
	void readsYamlList() {
		this.environment.setProperty(PROPERTY + "[0]", "10.0.0.1");
		this.environment.setProperty(PROPERTY + "[1]", "10.0.0.2");
		assertThat(ServerAddresses.read(this.environment, PROPERTY)).hasSize(2);
	}

	@Test
	void missingOrEmptyPropertyYieldsAnEmptyList() {
		assertThat(ServerAddresses.read(this.environment, PROPERTY)).isEmpty();
		this.environment.setProperty(PROPERTY, "");
		assertThat(ServerAddresses.read(this.environment, PROPERTY)).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "10.0.0.1:sixty", "10.0.0.1:70000", "[fd00::3", "server/one", "[server]" })
	void errorForAMalformedAddressNamesTheAddressAndTheProperty(String address) {
		this.environment.setProperty(PROPERTY, "10.0.0.9, " + address);
		assertThatExceptionOfType(ClusterStartException.class)
			.isThrownBy(() -> ServerAddresses.read(this.environment, PROPERTY))
			.withMessageStartingWith(
					"The value of submarine.server.addr is invalid: '" + address + "' is not a valid server address")
			.satisfies((ex) -> assertThat(ex.action()).contains("10.0.0.1:6060").contains("6060"));
	}

	@Test
	void generatedListsAreReadInEveryNotation() {
		for (int seed = 0; seed < 500; seed++) {
			Random random = new Random(seed);
			List<ServerAddress> servers = new ArrayList<>();
			List<String> entries = new ArrayList<>();
			String quote = any(random, "", "", "\"", "'");
			for (int i = random.nextInt(7); i >= 0; i--) {
				String host = any(random, "10.0.0." + i, "Shop-" + i + ".example.com", "shop_" + i, "FD00:0::a" + i,
						"fe80::" + (i + 1) + "%eth0");
				int port = random.nextBoolean() ? 6060 : 1 + random.nextInt(65535);
				servers.add(new ServerAddress(host, port));
				String bracketed = host.contains(":") ? "[" + host + "]" : host;
				entries.add(quote
						+ ((port == 6060) ? any(random, host, bracketed, bracketed + ":6060") : bracketed + ":" + port)
						+ quote);
			}
			String text = String
				.join(any(random, ",", ", ", " , ", ";", "; ", " ", "\t", "\n", ",\r\n", ",\u00A0", ",,"), entries)
					+ any(random, "", "", ",", ";", " ", "\r\n");
			String outer = (servers.size() > 1) ? any(random, "%s", "[%s]", "[ %s ]", "\"%s\"") : "%s";
			text = any(random, "", " ", "\uFEFF") + outer.replace("%s", text);
			MockEnvironment written = new MockEnvironment();
			if (random.nextInt(5) == 0) {
				IntStream.range(0, entries.size())
					.forEach((i) -> written.setProperty(PROPERTY + "[" + i + "]", entries.get(i)));
			}
			else {
				written.setProperty(PROPERTY, text);
			}
			assertThatNoException().as("seed %s: %s", seed, text)
				.isThrownBy(() -> ServerAddresses.read(written, PROPERTY));
			assertThat(ServerAddresses.read(written, PROPERTY)).as("seed %s: %s", seed, text).isEqualTo(servers);
		}
	}

	private static String any(Random random, String... choices) {
		return choices[random.nextInt(choices.length)];
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			a, http://b:6060                    | starts with 'http://', but a scheme is not allowed
			jdbc:postgresql://db?password=hush  | starts with 'jdbc:postgresql://', but a scheme is not allowed
			ann:hush@a:6060                     | a user or password is not allowed
			a 6060                              | is invalid: '6060' is not a host
			a:6060,6061                         | is invalid: '6061' is not a host
			a: 6060                             | The port must be a number
			,;                                  | contains 0 addresses
			""")
	void refusalNamesTheCause(String value, String cause) {
		this.environment.setProperty(PROPERTY, value);
		assertThatExceptionOfType(ClusterStartException.class)
			.isThrownBy(() -> ServerAddresses.read(this.environment, PROPERTY))
			.withMessageContaining(cause)
			.withMessageNotContaining("hush");
	}

	@Test
	void refusalOfAHugeValueNamesTheLimitWithoutRepeatingTheValue() {
		this.environment.setProperty(PROPERTY,
				IntStream.range(0, 10_000).mapToObj((i) -> "host-" + i).collect(Collectors.joining(",")));
		assertThatExceptionOfType(ClusterStartException.class)
			.isThrownBy(() -> ServerAddresses.read(this.environment, PROPERTY))
			.withMessage("submarine.server.addr contains 10000 addresses, but a server list needs between 1 and 100.");
		this.environment.setProperty(PROPERTY, "a".repeat(100_000));
		assertThatExceptionOfType(ClusterStartException.class)
			.isThrownBy(() -> ServerAddresses.read(this.environment, PROPERTY))
			.withMessage(
					"The value of submarine.server.addr is invalid: An address has 100000 characters, but the limit is 260.");
	}

	@Test
	void portZeroIsRejected() {
		this.environment.setProperty(PROPERTY, "10.0.0.1:0");
		assertThatExceptionOfType(ClusterStartException.class)
			.isThrownBy(() -> ServerAddresses.read(this.environment, PROPERTY))
			.withMessage(
					"submarine.server.addr contains the address 10.0.0.1:0, but port 0 (a random port) is not supported.");
	}

	@Test
	void duplicateAddressIsRejectedRegardlessOfCaseOrAnOmittedDefaultPort() {
		for (List<String> list : List.of(List.of("a:6060", "b", "a"), List.of("Host", "b", "host"))) {
			this.environment.setProperty(PROPERTY, String.join(", ", list));
			assertThatExceptionOfType(ClusterStartException.class)
				.isThrownBy(() -> ServerAddresses.read(this.environment, PROPERTY))
				.withMessage("submarine.server.addr lists the address %s:6060 twice.".formatted(list.get(2)));
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "dns:shop", "DNS:shop:6060", "dns:", "dns:///shop", "10.0.0.1, dns:shop" })
	void dnsPrefixIsRejectedWithAdviceToUseAServerListOrDatabaseMode(String value) {
		this.environment.setProperty(PROPERTY, value);
		assertThatExceptionOfType(ClusterStartException.class)
			.isThrownBy(() -> ServerAddresses.read(this.environment, PROPERTY))
			.withMessageContainingAll("'dns:' is not supported", "server list", "database")
			.satisfies((ex) -> assertThat(ex.action()).contains("database:<name>", "StatefulSet"));
	}

	@Test
	void hostNamedDnsIsAcceptedInAServerList() {
		this.environment.setProperty(PROPERTY, "dns:6060");
		assertThat(ServerAddresses.read(this.environment, PROPERTY)).containsExactly(new ServerAddress("dns", 6060));
	}

}
