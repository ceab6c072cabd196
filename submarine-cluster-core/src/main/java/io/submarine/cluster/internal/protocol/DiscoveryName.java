package io.submarine.cluster.internal.protocol;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.submarine.cluster.ServerAddress;

/**
 * Derives the identity of a cluster from the DNS name under which its instances find each
 * other. Instances compare this identity, because an IP address can be reassigned to an
 * instance of another application that uses the same secret.
 * <p>
 * The identity does not depend on the spelling of the name. A resolver completes a name
 * with its search domains, so {@code shop}, {@code shop.prod.svc} and
 * {@code Shop.prod.svc.cluster.local.} can all denote the same cluster, and an operator
 * can change from one to another in a rolling update. On Kubernetes, a name without a dot
 * is qualified with the namespace of the pod, which keeps namespaces apart.
 */
public final class DiscoveryName {

	private static final Pattern SEARCH_DOMAIN = Pattern.compile("(?m)^search[ \\t]+([^.\\s]+)\\.svc\\.");

	private static final String NAMESPACE = namespace(Path.of("/etc/resolv.conf"));

	private DiscoveryName() {
	}

	/**
	 * Reads the pod's namespace from the first search domain of its resolver. Unlike the
	 * service account volume, that source cannot be disabled without breaking short
	 * names.
	 */
	static String namespace(Path file) {
		try {
			Matcher domain = SEARCH_DOMAIN.matcher(Files.readString(file));
			return domain.find() ? domain.group(1) : "";
		}
		catch (IOException ex) {
			// Some operating systems have no such file.
			return "";
		}
	}

	/**
	 * Returns the identity that an instance with the given DNS name reports.
	 * @param name the configured DNS name and the cluster port
	 * @return the identity in the form {@code host:port}
	 */
	public static String of(ServerAddress name) {
		return of(name, NAMESPACE);
	}

	static String of(ServerAddress name, String namespace) {
		String host = name.host().toLowerCase(Locale.ROOT);
		if (host.endsWith(".")) {
			host = host.substring(0, host.length() - 1);
		}
		else if (!host.contains(".") && !namespace.isEmpty()) {
			host += "." + namespace;
		}
		return host + ":" + name.port();
	}

	/**
	 * Returns whether two identities denote the same cluster, which is the case if one
	 * host name equals the other or only adds a domain to it.
	 * @param one an identity, or an empty string for a server list
	 * @param other the other identity, or an empty string for a server list
	 * @return whether the instances may belong to the same cluster
	 */
	public static boolean isSameCluster(String one, String other) {
		return one.equals(other) || completes(one, other) || completes(other, one);
	}

	private static boolean completes(String longer, String shorter) {
		int colon = shorter.lastIndexOf(':');
		return colon > 0 && longer.startsWith(shorter.substring(0, colon) + ".")
				&& longer.endsWith(shorter.substring(colon));
	}

}
