package io.submarine.sample.web;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.member.MemberEvent;
import io.submarine.cluster.workbench.ServerMeta;
import io.submarine.sample.cluster.Clusters;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/**
 * Tracks the HTTP addresses of all servers in the cluster.
 * <p>
 * When a server fails, the pages that were loaded from it reconnect to another server,
 * which must accept requests from their origin. An address is therefore kept after its
 * server has left the cluster. A server that starts later learns the origin from
 * {@link OpenPages}. This class is thread-safe.
 */
@Component
public class PageAddresses {

	/**
	 * Matches IP addresses. A browser does not resolve such a host through DNS, so an
	 * attacker cannot use it for DNS rebinding.
	 */
	private static final Pattern NUMBER = Pattern.compile("[0-9.]+|\\[.+]");

	private final Cluster cluster;

	private final List<String> allowedOrigins;

	private final OpenPages openPages;

	private final String machine = machine();

	private final Map<String, Page> pages = new ConcurrentSkipListMap<>();

	PageAddresses(Clusters clusters, @Value("${sample.allowed-origins:}") List<String> allowedOrigins) {
		this.cluster = clusters.primary();
		this.allowedOrigins = List.copyOf(allowedOrigins);
		this.openPages = new OpenPages(this.cluster.metadata());
	}

	private static String machine() {
		try {
			return InetAddress.getLocalHost().getHostName();
		}
		catch (UnknownHostException ex) {
			return "localhost";
		}
	}

	@EventListener
	void remember(MemberEvent event) {
		ClusterMember member = event.member();
		if (member.cluster().equals(this.cluster.name()) && member.kind() == ClusterMember.Kind.SERVER
				&& event.kind() != MemberEvent.Kind.LOST && event.kind() != MemberEvent.Kind.LEFT) {
			Integer port = ServerMeta.find(this.cluster.members(), member.id())
				.map(ServerMeta::webServerPort)
				.orElse(null);
			if (port != null) {
				this.pages.put(member.id(), new Page(member.host(), port));
			}
		}
	}

	/**
	 * Records that a page is open, so that all present and future servers accept its
	 * origin. Call this regularly while the page is connected. It does not block.
	 * @param origin an origin that this server has accepted from a user who is logged in
	 */
	public void keepAccepting(String origin) {
		// A configured origin must be refused again as soon as the setting is removed.
		if (!this.allowedOrigins.contains(origin)) {
			this.openPages.add(origin);
		}
	}

	/**
	 * Returns the HTTP addresses at which a browser can reach each server.
	 * @param requestHost the host that the browser used to reach this server
	 * @return the host and port of each server, keyed by member ID
	 */
	public Map<String, String> seenFrom(String requestHost) {
		// For servers on the same machine as this server, use the host that the browser
		// has already used to reach the machine.
		String here = host();
		Map<String, String> seen = new TreeMap<>();
		this.pages.forEach(
				(id, page) -> seen.put(id, address(page.host().equals(here) ? requestHost : page.host(), page.port())));
		return seen;
	}

	/**
	 * Returns the host of this server, or an empty string if it is not known yet because
	 * the members could not be read.
	 */
	private String host() {
		Page own = this.pages.get(this.cluster.view().self());
		return (own != null) ? own.host() : "";
	}

	/**
	 * Formats a host and port the way a browser does in an origin, which means omitting
	 * the default ports 80 and 443.
	 */
	private static String address(String host, int port) {
		String name = (host.contains(":") && !host.startsWith("[")) ? "[" + host + "]" : host;
		return (port == 80 || port == 443) ? name : name + ":" + port;
	}

	/**
	 * Returns whether the given host is safe to accept in a {@code Host} header. The
	 * owner of an unknown host name could serve a malicious page and then point the name
	 * at this machine (DNS rebinding).
	 * @param host a host name or IP address
	 * @return {@code true} for any IP address, and for the host names of this machine, of
	 * the cluster's servers and of the allowed origins
	 */
	boolean isOwnHost(String host) {
		Stream<String> servers = this.cluster.view().servers().stream().map(ServerAddress::host);
		Stream<String> allowed = this.allowedOrigins.stream().map((origin) -> URI.create(origin).getHost());
		return NUMBER.matcher(host).matches()
				|| Stream.of(Stream.of("localhost", this.machine, host()), servers, allowed)
					.flatMap((names) -> names)
					.anyMatch(host::equalsIgnoreCase);
	}

	/**
	 * Returns whether the given origin belongs to a present or former server, or is
	 * listed in {@code sample.allowed-origins}.
	 * @param origin the value of the {@code Origin} header, such as
	 * {@code http://127.0.0.1:8080}
	 * @param host the host that the browser used to reach this server
	 * @param port the port that the browser used to reach this server
	 * @return {@code false} if the request comes from a page of another site
	 */
	boolean isOwnPage(String origin, String host, int port) {
		String page = origin.replaceFirst("^https?://", "");
		return this.allowedOrigins.contains(origin)
				|| Stream.concat(Stream.of(address(host, port)), seenFrom(host).values().stream())
					.anyMatch(page::equalsIgnoreCase)
				|| this.openPages.contains(origin);
	}

	private record Page(String host, int port) {

	}

}
