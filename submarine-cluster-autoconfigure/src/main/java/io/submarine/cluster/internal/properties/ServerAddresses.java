package io.submarine.cluster.internal.properties;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ServerAddress;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Parses an address property such as {@code submarine.server.addr}, which contains either
 * a server list or a name for database mode.
 */
public final class ServerAddresses {

	/** The placeholder address of a single-instance cluster. */
	public static final ServerAddress EMBEDDED = new ServerAddress("127.0.0.1", 0);

	/** The value that states that the application has only one instance. */
	public static final String SINGLE_INSTANCE = "single-instance";

	/** The pattern of the name after {@code database:}. */
	public static final String DATABASE_NAME = "[\\w.-]+";

	private static final int MAX_SERVERS = 100;

	/**
	 * Matches what separates two addresses. That includes quotes, which an env file does
	 * not remove, and the invisible characters of copied text.
	 */
	private static final Pattern SEPARATOR = Pattern.compile("[,;\"'\\s\\p{Z}\\p{Cf}]+");

	/** Matches a list in the brackets of YAML or JSON, but not an IPv6 address. */
	private static final Pattern BRACKETS = Pattern.compile("(?s)\\[(?![\\w.%]*:[\\w.%]*:[\\w.%:-]*])(.*)]");

	private ServerAddresses() {
	}

	/** Returns the value as it was written, which is empty if the property is not set. */
	public static String text(Environment environment, String property) {
		return String
			.join(", ", Binder.get(environment).bind(property, Bindable.listOf(String.class)).orElse(List.of()))
			.strip();
	}

	/** Returns the entries of the value, without checking them. */
	public static List<String> list(Environment environment, String property) {
		String text = SEPARATOR.matcher(text(environment, property).replaceAll("(?i)\\b(database:)\\s+", "$1"))
			.replaceAll(" ")
			.strip();
		Matcher brackets = BRACKETS.matcher(text);
		return List.of(StringUtils.tokenizeToStringArray(brackets.matches() ? brackets.group(1) : text, " "));
	}

	/**
	 * Returns the value for a message, without the parts of a URL that can contain a
	 * password.
	 */
	public static String shown(Environment environment, String property) {
		return StringUtils.truncate(text(environment, property).replaceFirst("(?s)(//|[?;]).*", "$1..."), 200);
	}

	public static boolean isSingleInstance(Environment environment, String property) {
		return String.join(",", list(environment, property)).equalsIgnoreCase(SINGLE_INSTANCE);
	}

	/**
	 * Returns whether an entry starts with the prefix. An entry such as
	 * {@code database:6060} does not count, because it is a host name with a port.
	 */
	public static boolean hasPrefix(Environment environment, String property, String prefix) {
		return list(environment, property).stream()
			.anyMatch((text) -> text.regionMatches(true, 0, prefix, 0, prefix.length())
					&& !text.substring(prefix.length()).matches("\\d+"));
	}

	/**
	 * Returns the listed server addresses, or none for a single-instance cluster.
	 */
	public static List<ServerAddress> read(Environment environment, String property) {
		if (text(environment, property).isEmpty() || isSingleInstance(environment, property)) {
			return List.of();
		}
		List<String> listed = list(environment, property);
		if (listed.isEmpty() || listed.size() > MAX_SERVERS) {
			throw new ClusterStartException(
					"%s contains %s addresses, but a server list needs between 1 and %s.".formatted(property,
							listed.size(), MAX_SERVERS),
					"List only the servers, which are usually three or five. Clients need no entry.");
		}
		if (hasPrefix(environment, property, "dns:")) {
			throw new ClusterStartException(
					("%s is '%s', but the prefix 'dns:' is not supported. A cluster is formed either from a server "
							+ "list or through the application's database.")
						.formatted(property, shown(environment, property)),
					("If the application has a relational database, set %s to 'database:<name>', such as "
							+ "'database:shop'. Otherwise, list the host name or IP address of each server, such as "
							+ "'shop-0.shop, shop-1.shop, shop-2.shop' for a Kubernetes StatefulSet.")
						.formatted(property));
		}
		Set<ServerAddress> servers = new LinkedHashSet<>();
		for (String text : listed) {
			ServerAddress server = parse(property, text);
			if (!servers.add(server)) {
				throw new ClusterStartException("%s lists the address %s twice.".formatted(property, server),
						("Remove the duplicate entry. Each server needs a unique combination of host and port. An "
								+ "address without a port uses the default port, %s.")
							.formatted(ServerAddress.DEFAULT_PORT));
			}
		}
		return List.copyOf(servers);
	}

	public static ServerAddress parse(String property, String text) {
		ServerAddress server;
		try {
			server = ServerAddress.parse(text);
			// The JDK would resolve the number as an IP address.
			if (server.host().matches("\\d+")) {
				throw new IllegalArgumentException(
						"'%s' is not a host. Attach a port to its host with a colon.".formatted(server.host()));
			}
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
