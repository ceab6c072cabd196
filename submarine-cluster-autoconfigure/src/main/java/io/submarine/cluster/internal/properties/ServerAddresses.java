package io.submarine.cluster.internal.properties;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ServerAddress;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Parses an address property such as {@code submarine.server.addr}, which contains either
 * a server list or a name for database mode.
 */
public final class ServerAddresses {

	/** The placeholder address of a single-instance cluster. */
	public static final ServerAddress EMBEDDED = new ServerAddress("127.0.0.1", 0);

	private ServerAddresses() {
	}

	public static List<String> list(Environment environment, String property) {
		return Binder.get(environment).bind(property, Bindable.listOf(String.class)).orElse(List.of());
	}

	/**
	 * Returns whether an entry starts with the prefix. An entry such as
	 * {@code database:6060} does not count, because it is a host name with a port.
	 */
	public static boolean hasPrefix(Environment environment, String property, String prefix) {
		return list(environment, property).stream()
			.map(String::strip)
			.anyMatch((text) -> text.regionMatches(true, 0, prefix, 0, prefix.length())
					&& !text.substring(prefix.length()).matches("\\d+"));
	}

	/**
	 * Returns the listed server addresses.
	 */
	public static List<ServerAddress> read(Environment environment, String property) {
		List<String> listed = list(environment, property);
		if (hasPrefix(environment, property, "dns:")) {
			throw new ClusterStartException(
					("%s is '%s', but the prefix 'dns:' is not supported. A cluster is formed either from a server "
							+ "list or through the application's database.")
						.formatted(property, String.join(", ", listed)),
					("If the application has a relational database, set %s to 'database:<name>', such as "
							+ "'database:shop'. Otherwise, list the host name or IP address of each server, such as "
							+ "'shop-0.shop, shop-1.shop, shop-2.shop' for a Kubernetes StatefulSet.")
						.formatted(property));
		}
		Set<ServerAddress> servers = new LinkedHashSet<>();
		for (String text : listed) {
			ServerAddress server = parse(property, listed, text);
			if (!servers.add(server)) {
				throw new ClusterStartException(
						"%s lists the address %s twice: '%s'.".formatted(property, server, String.join(", ", listed)),
						("Remove the duplicate entry. Each server needs a unique combination of host and port. An "
								+ "address without a port uses the default port, %s.")
							.formatted(ServerAddress.DEFAULT_PORT));
			}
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

	public static ServerAddress parse(String property, String text) {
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

	public static boolean hasPort(String address) {
		return address.strip().matches("([^:]*|\\[.*]):\\d+");
	}

}
