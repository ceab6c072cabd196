package io.submarine.cluster.internal.support;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/**
 * Resolves host names. The JVM caches the results, by default for 30 seconds, and for ten
 * seconds if a host is unknown.
 */
public final class HostNames {

	private HostNames() {
	}

	/**
	 * Resolves a host name. This method can block for several seconds.
	 * @param host a host name or an IP address
	 * @return the addresses of the host, or an empty list if the host is unknown
	 */
	public static List<InetAddress> lookUp(String host) {
		try {
			return List.of(InetAddress.getAllByName(host));
		}
		catch (UnknownHostException ex) {
			return List.of();
		}
	}

}
