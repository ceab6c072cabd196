package io.submarine.cluster.internal.security;

import java.security.cert.Certificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import io.netty.util.NetUtil;
import io.submarine.cluster.ServerAddress;

/**
 * The names that distinguish server certificates from client certificates. A certificate
 * belongs to a server if one of its subject alternative names matches one of these names.
 *
 * @param names host names and IP addresses. A leading {@code *.} matches exactly one DNS
 * label, both in these names and in a certificate
 * @param configured whether the user has configured the names explicitly. If not, the
 * names are the hosts of the servers, and each server needs a certificate for its own
 * host
 */
public record ServerNames(List<String> names, boolean configured) {

	/**
	 * Converts host names to lowercase and IP addresses to their canonical form.
	 */
	public ServerNames {
		names = names.stream().map(ServerNames::normal).toList();
	}

	/**
	 * Returns a copy that also contains the hosts of the given servers. Explicitly
	 * configured names are never extended, so in that case this object is returned.
	 */
	ServerNames with(Collection<ServerAddress> servers) {
		return this.configured ? this : new ServerNames(
				Stream.concat(this.names.stream(), servers.stream().map(ServerAddress::host)).toList(), false);
	}

	boolean has(Certificate certificate) {
		try {
			Collection<List<?>> alternatives = ((X509Certificate) certificate).getSubjectAlternativeNames();
			return alternatives != null && alternatives.stream()
				.map((alternative) -> alternative.get(1))
				.filter(String.class::isInstance)
				.map((name) -> normal((String) name))
				.anyMatch((name) -> this.names.stream().anyMatch((own) -> covers(own, name) || covers(name, own)));
		}
		catch (CertificateParsingException ex) {
			return false;
		}
	}

	private static boolean covers(String pattern, String name) {
		return pattern.equals(name) || (pattern.startsWith("*.") && name.indexOf('.') > 0
				&& !NetUtil.isValidIpV4Address(name) && pattern.substring(1).equals(name.substring(name.indexOf('.'))));
	}

	private static String normal(String name) {
		byte[] address = NetUtil.createByteArrayFromIpAddressString(name);
		return (address != null) ? NetUtil.bytesToIpAddress(address) : name.toLowerCase(Locale.ROOT);
	}

}
