package io.submarine.cluster.internal.transport;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.internal.support.concurrent.Clock;

/**
 * Resolves host names while working around the JVM's DNS cache, so that a newly created
 * DNS record is found within about one second.
 * <p>
 * By default, the JVM caches a failed lookup for ten seconds. That setting is global and
 * belongs to the application, so the library does not change it. However, the JVM's cache
 * is case-sensitive, whereas DNS is not. If a name cannot be resolved, this class
 * therefore retries with a mix of uppercase and lowercase letters (a "spelling") that
 * changes every second.
 */
public final class HostNames {

	private HostNames() {
	}

	/**
	 * Resolves a host name. This method can block for several seconds.
	 * @param host a lowercase host name or an IP address
	 * @return the addresses of the host, or an empty list if the host is unknown
	 */
	public static List<InetAddress> lookUp(String host) {
		List<InetAddress> found = addresses(host);
		return found.isEmpty() ? addresses(spelling(host, TimeUnit.NANOSECONDS.toSeconds(Clock.SYSTEM.nanoTime())))
				: found;
	}

	private static List<InetAddress> addresses(String host) {
		try {
			return List.of(InetAddress.getAllByName(host));
		}
		catch (UnknownHostException ex) {
			return List.of();
		}
	}

	/**
	 * Returns the spelling of the host name with the given number. Each bit of the number
	 * determines whether one letter is converted to uppercase.
	 */
	private static String spelling(String host, long number) {
		char[] name = host.toCharArray();
		long bits = number;
		for (int i = 0; i < name.length; i++) {
			if (Character.isLetter(name[i])) {
				name[i] = ((bits & 1) == 1) ? Character.toUpperCase(name[i]) : name[i];
				bits >>>= 1;
			}
		}
		return new String(name);
	}

}
