package io.submarine.cluster;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;

import com.google.common.net.InetAddresses;

/**
 * The host and cluster port of a server, as listed in {@code submarine.server.addr}. The
 * address also identifies the server within its cluster.
 * <p>
 * Addresses are normalized on creation. Host names are converted to lowercase, and IPv6
 * addresses are converted to the compressed form defined by RFC 5952. Different notations
 * of the same address are therefore equal.
 *
 * @param host a host name, an IPv4 address, or an IPv6 address without brackets
 * @param port the port, from 0 to 65535. Port 0 lets a server bind to any free port
 */
public record ServerAddress(String host, int port) implements Comparable<ServerAddress> {

	/**
	 * The cluster port that is used if an address does not specify one.
	 */
	public static final int DEFAULT_PORT = 6060;

	private static final int MAX_PORT = 65535;

	/** Leaves room for the longest name in DNS and a port. */
	private static final int MAX_LENGTH = 260;

	/**
	 * Validates and normalizes the address.
	 * @throws IllegalArgumentException if the host is empty, contains an illegal
	 * character, or contains a colon without being a valid IPv6 address, or if the port
	 * is out of range
	 */
	public ServerAddress {
		if (host.isEmpty() || !host.chars().allMatch(ServerAddress::isHostCharacter)) {
			throw invalidHost(host);
		}
		if (port < 0 || port > MAX_PORT) {
			throw new IllegalArgumentException(
					"The port must be between 0 and %s, but is %s.".formatted(MAX_PORT, port));
		}
		host = (host.indexOf(':') < 0) ? host.toLowerCase(Locale.ROOT) : ipv6(host);
	}

	private static String ipv6(String host) {
		int zone = (host.indexOf('%') < 0) ? host.length() : host.indexOf('%');
		try {
			// With brackets, InetAddress parses the text as an IPv6 literal and never
			// performs a DNS lookup.
			InetAddress address = InetAddress.getByName("[" + host.substring(0, zone) + "]");
			return InetAddresses.toAddrString(address) + host.substring(zone);
		}
		catch (UnknownHostException ex) {
			throw invalidHost(host);
		}
	}

	private static IllegalArgumentException invalidHost(String host) {
		return new IllegalArgumentException(
				("The host '%s' is invalid. It must be an IPv6 address or consist of letters, digits, "
						+ "'.', '-' and '_'.")
					.formatted(host));
	}

	/**
	 * Parses an address in one of the formats {@code host}, {@code host:port},
	 * {@code [ipv6]} or {@code [ipv6]:port}. An IPv6 address without a port can also be
	 * given without brackets.
	 * @param text the address to parse; leading and trailing whitespace is ignored
	 * @return the address, with the {@link #DEFAULT_PORT} if the text does not specify a
	 * port
	 * @throws IllegalArgumentException if the text is malformed. The message describes
	 * the problem
	 */
	public static ServerAddress parse(String text) {
		String trimmed = text.strip();
		// These messages do not repeat the text, which may be huge or contain a password.
		if (trimmed.length() > MAX_LENGTH) {
			throw new IllegalArgumentException(
					"An address has %s characters, but the limit is %s.".formatted(trimmed.length(), MAX_LENGTH));
		}
		if (trimmed.contains("://")) {
			throw new IllegalArgumentException(
					"An address starts with '%s://', but a scheme is not allowed. Specify only the host and the cluster port."
						.formatted(trimmed.substring(0, trimmed.indexOf("://"))));
		}
		if (trimmed.contains("@")) {
			throw new IllegalArgumentException(
					"An address contains '@', but a user or password is not allowed. Specify only the host and the cluster port.");
		}
		try {
			if (trimmed.startsWith("[")) {
				return parseBracketed(trimmed);
			}
			int colon = trimmed.indexOf(':');
			if (colon < 0 || colon != trimmed.lastIndexOf(':')) {
				return new ServerAddress(trimmed, DEFAULT_PORT);
			}
			return new ServerAddress(trimmed.substring(0, colon), parsePort(trimmed.substring(colon + 1)));
		}
		catch (IllegalArgumentException ex) {
			throw new IllegalArgumentException(
					"'%s' is not a valid server address (expected host, host:port or [ipv6]:port). %s".formatted(text,
							ex.getMessage()),
					ex);
		}
	}

	private static ServerAddress parseBracketed(String text) {
		int end = text.indexOf(']');
		if (end < 0) {
			throw new IllegalArgumentException("The closing ']' is missing.");
		}
		String host = text.substring(1, end);
		if (host.indexOf(':') < 0) {
			throw new IllegalArgumentException("Only an IPv6 address can be enclosed in brackets.");
		}
		String rest = text.substring(end + 1);
		if (rest.isEmpty()) {
			return new ServerAddress(host, DEFAULT_PORT);
		}
		if (!rest.startsWith(":")) {
			throw new IllegalArgumentException("The closing ']' can only be followed by a colon and a port.");
		}
		return new ServerAddress(host, parsePort(rest.substring(1)));
	}

	private static int parsePort(String text) {
		if (text.isEmpty() || text.length() > 5 || !text.chars().allMatch((c) -> c >= '0' && c <= '9')) {
			throw new IllegalArgumentException(
					"The port must be a number from 0 to %s, but is '%s'.".formatted(MAX_PORT, text));
		}
		return Integer.parseInt(text);
	}

	private static boolean isHostCharacter(int c) {
		return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '.' || c == '-'
				|| c == '_' || c == ':' || c == '%';
	}

	@Override
	public int compareTo(ServerAddress other) {
		int byHost = this.host.compareTo(other.host);
		return (byHost != 0) ? byHost : Integer.compare(this.port, other.port);
	}

	/**
	 * Returns this address in a format that {@link #parse(String)} accepts.
	 * @return {@code host:port}, or {@code [ipv6]:port} for an IPv6 address
	 */
	@Override
	public String toString() {
		return ((this.host.indexOf(':') >= 0) ? "[" + this.host + "]:" : this.host + ":") + this.port;
	}

}
