package io.submarine.cluster.autoconfigure;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.database.DatabaseSettings;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Parses an address property such as {@code submarine.server.addr}, which contains either
 * a server list or a name for DNS discovery or database mode.
 */
final class ServerAddresses {

	private static final String DNS = "dns:";

	private static final String DATABASE = "database:";

	private ServerAddresses() {
	}

	/**
	 * Returns whether the property contains at least one address. The addresses are not
	 * validated.
	 */
	static boolean areIn(Environment environment, String property) {
		return !list(environment, property).isEmpty();
	}

	private static List<String> list(Environment environment, String property) {
		return Binder.get(environment).bind(property, Bindable.listOf(String.class)).orElse(List.of());
	}

	/**
	 * Returns whether the property selects DNS discovery, which is written as
	 * {@code dns:} followed by a name. A value such as {@code dns:6060} does not, because
	 * it is the address of a host named "dns".
	 */
	static boolean isName(Environment environment, String property) {
		return hasPrefix(environment, property, DNS);
	}

	/**
	 * Returns the name after {@code database:}, or {@code null} if the property does not
	 * select database mode.
	 */
	static @Nullable String databaseName(Environment environment, String property) {
		if (!hasPrefix(environment, property, DATABASE)) {
			return null;
		}
		List<String> listed = list(environment, property);
		String text = String.join(", ", listed).strip();
		String name = text.substring(DATABASE.length()).strip();
		if (listed.size() > 1 || !name.matches("[\\w.-]+")) {
			// The value may be a JDBC URL that contains a password.
			throw new ClusterStartException(
					("%s is '%s', but database mode requires a single name that consists of letters, digits, "
							+ "'.', '_' and '-'.")
						.formatted(property, text.replaceFirst("(//|[?;]).*", "$1...")),
					"Specify a name for the cluster, such as 'database:shop'. The cluster connects to the database of "
							+ "the application's DataSource.");
		}
		return name;
	}

	private static boolean hasPrefix(Environment environment, String property, String prefix) {
		return list(environment, property).stream()
			.map(String::strip)
			.anyMatch((text) -> text.regionMatches(true, 0, prefix, 0, prefix.length())
					&& !text.substring(prefix.length()).matches("\\d+"));
	}

	private static ServerAddress name(String property, List<String> listed) {
		String advice = "To use DNS discovery, specify exactly one DNS name that resolves to the addresses of "
				+ "all instances, such as 'dns:shop-cluster' or 'dns:shop-cluster:6060'.";
		String text = String.join(", ", listed).strip();
		if (listed.size() > 1) {
			throw new ClusterStartException(
					"%s is '%s', but a 'dns:' entry cannot be combined with other entries.".formatted(property, text),
					advice);
		}
		String name = text.substring(DNS.length()).strip();
		if (!name.matches("(?=[^:]*[A-Za-z])[\\w.-]+(:\\d+)?")) {
			throw new ClusterStartException(
					"%s is '%s', but '%s' is not a valid DNS name.".formatted(property, text, name), advice);
		}
		return parse(property, name);
	}

	/**
	 * Returns the listed server addresses. With DNS discovery, returns the DNS name and
	 * port as the only element. In database mode, returns a placeholder.
	 */
	static List<ServerAddress> read(Environment environment, String property) {
		List<String> listed = list(environment, property);
		if (databaseName(environment, property) != null) {
			return List.of(DatabaseSettings.NAME);
		}
		if (isName(environment, property)) {
			return List.of(name(property, listed));
		}
		List<ServerAddress> servers = new ArrayList<>();
		Set<ServerAddress> seen = new HashSet<>();
		for (String text : listed) {
			ServerAddress server = parse(property, listed, text);
			if (!seen.add(server)) {
				throw new ClusterStartException(
						"%s lists the address %s twice: '%s'.".formatted(property, server, String.join(", ", listed)),
						("Remove the duplicate entry. Each server needs a unique combination of host and port. An "
								+ "address without a port uses the default port, %s.")
							.formatted(ServerAddress.DEFAULT_PORT));
			}
			servers.add(server);
		}
		return List.copyOf(servers);
	}

	private static ServerAddress parse(String property, List<String> listed, String text) {
		if (text.isBlank()) {
			throw new ClusterStartException(
					"%s contains an empty entry: '%s'.".formatted(property, String.join(", ", listed)),
					"Remove the extra comma from the server list.");
		}
		return parse(property, text);
	}

	static ServerAddress parse(String property, String text) {
		ServerAddress server;
		try {
			server = ServerAddress.parse(text);
		}
		catch (IllegalArgumentException ex) {
			throw new ClusterStartException("The value of %s is invalid: %s".formatted(property, ex.getMessage()),
					("Specify each address as a host with an optional port, such as '10.0.0.1:6060, "
							+ "server-2.example.com, [fd00::3]:6060'. The default port is %s.")
						.formatted(ServerAddress.DEFAULT_PORT),
					ex);
		}
		if (server.port() == 0) {
			throw new ClusterStartException(
					"%s contains the address %s, but port 0 (a random port) is not supported.".formatted(property,
							server),
					"Specify a fixed port. Other instances must know the port in order to connect to the server.");
		}
		return server;
	}

}
