package io.submarine.cluster;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The address of a server's cluster port, as listed in {@code submarine.server.addr}. It
 * identifies the server in its cluster.
 * <p>
 * Addresses are normalized: names are in lower case, IPv6 addresses in the short form of
 * RFC 5952. So {@code equals} finds the same address in any notation.
 *
 * @param host a host name, an IPv4 address, or an IPv6 address without brackets
 * @param port the port, up to 65535; 0 lets a server bind any free port
 */
public record ServerAddress(String host, int port) implements Comparable<ServerAddress> {

	/** The port if an address has none. */
	public static final int DEFAULT_PORT = 6060;

	private static final int MAX_PORT = 65535;

	private static final Pattern ZEROS = Pattern.compile("(?<![^:])0(:0)+(?![^:])");

	/**
	 * Checks and normalizes the address.
	 * @throws IllegalArgumentException if the host is empty, has a character that is not
	 * allowed, or has colons but is not an IPv6 address, or if the port is out of range
	 */
	public ServerAddress {
		if (host.isEmpty() || !host.chars().allMatch(ServerAddress::isHostCharacter)) {
			throw notHost(host);
		}
		if (port < 0 || port > MAX_PORT) {
			throw new IllegalArgumentException("port %s is not between 0 and %s".formatted(port, MAX_PORT));
		}
		host = (host.indexOf(':') < 0) ? host.toLowerCase(Locale.ROOT) : ipv6(host);
	}

	private static String ipv6(String host) {
		int zone = (host.indexOf('%') < 0) ? host.length() : host.indexOf('%');
		try {
			// The brackets prevent a DNS lookup.
			String full = InetAddress.getByName("[" + host.substring(0, zone) + "]").getHostAddress();
			return shortened(full) + host.substring(zone);
		}
		catch (UnknownHostException ex) {
			throw notHost(host);
		}
	}

	/** Omits the longest sequence of zeros; if several are equally long, the first. */
	private static String shortened(String ipv6) {
		MatchResult longest = null;
		for (MatchResult zeros : ZEROS.matcher(ipv6).results().toList()) {
			if (longest == null || zeros.group().length() > longest.group().length()) {
				longest = zeros;
			}
		}
		if (longest == null) {
			return ipv6;
		}
		String before = ipv6.substring(0, longest.start());
		String after = ipv6.substring(longest.end());
		return (before.isEmpty() ? ":" : before) + (after.isEmpty() ? ":" : after);
	}

	private static IllegalArgumentException notHost(String host) {
		return new IllegalArgumentException(
				"'%s' is not a host: letters, digits, '.', '-', '_', or an IPv6 address".formatted(host));
	}

	/**
	 * Parses an address: {@code host}, {@code host:port}, {@code [ipv6]},
	 * {@code [ipv6]:port}, or an IPv6 address without brackets and port.
	 * @param text the address; white space around it is ignored
	 * @return the address, with the {@link #DEFAULT_PORT} if the text has no port
	 * @throws IllegalArgumentException if the text is malformed; the message says why
	 */
	public static ServerAddress parse(String text) {
		String trimmed = text.strip();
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
			throw new IllegalArgumentException("'%s' is not a server address (host, host:port or [ipv6]:port): %s"
				.formatted(text, ex.getMessage()), ex);
		}
	}

	private static ServerAddress parseBracketed(String text) {
		int end = text.indexOf(']');
		if (end < 0) {
			throw new IllegalArgumentException("']' is missing");
		}
		String host = text.substring(1, end);
		if (host.indexOf(':') < 0) {
			throw new IllegalArgumentException("only an IPv6 address can be in brackets");
		}
		String rest = text.substring(end + 1);
		if (rest.isEmpty()) {
			return new ServerAddress(host, DEFAULT_PORT);
		}
		if (!rest.startsWith(":")) {
			throw new IllegalArgumentException("only ':port' can follow ']'");
		}
		return new ServerAddress(host, parsePort(rest.substring(1)));
	}

	private static int parsePort(String text) {
		if (text.isEmpty() || text.length() > 5 || !text.chars().allMatch((c) -> c >= '0' && c <= '9')) {
			throw new IllegalArgumentException("port '%s' is not a number from 0 to %s".formatted(text, MAX_PORT));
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
	 * Returns the address in a form that {@link #parse(String)} reads.
	 * @return {@code host:port}, or {@code [ipv6]:port}
	 */
	@Override
	public String toString() {
		return ((this.host.indexOf(':') >= 0) ? "[" + this.host + "]:" : this.host + ":") + this.port;
	}

}
