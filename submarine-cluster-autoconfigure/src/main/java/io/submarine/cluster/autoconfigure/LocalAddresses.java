package io.submarine.cluster.autoconfigure;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.transport.HostNames;
import org.slf4j.LoggerFactory;

/** The addresses of this machine. */
interface LocalAddresses {

	/** Looks host names up, which may take seconds. */
	boolean isLocal(String host);

	/** Whether a host has any address. */
	boolean isKnown(String host);

	/** Whether a port that is bound to a host is on the loopback interface. */
	boolean isLoopback(String host);

	/**
	 * The addresses of a host if they belong to this machine and to others; else empty.
	 */
	default List<String> sharedAddresses(String host) {
		// A machine may lack its IPv6 address, or have its IPv4 address behind a router.
		return Stream.of(true, false)
			.map((ipv6) -> addresses(host).stream().filter((address) -> address.contains(":") == ipv6).toList())
			.filter((family) -> family.stream().anyMatch(this::isLocal) && !family.stream().allMatch(this::isLocal))
			.findFirst()
			.orElse(List.of());
	}

	/** The listed server on this machine, if there is just one and it is on no other. */
	default Optional<ServerAddress> soleLocal(List<ServerAddress> servers) {
		List<ServerAddress> own = servers.stream().filter((server) -> isLocal(server.host())).toList();
		return (own.size() == 1 && sharedAddresses(own.get(0).host()).isEmpty()) ? Optional.of(own.get(0))
				: Optional.empty();
	}

	/** The IP addresses of a host. */
	List<String> addresses(String host);

	/** For messages: loopback addresses come last. */
	List<String> describe();

	static LocalAddresses ofThisMachine() {
		return new LocalAddresses() {

			@Override
			public boolean isLocal(String host) {
				try {
					for (InetAddress address : HostNames.lookUp(host)) {
						if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
							return true;
						}
					}
					return false;
				}
				catch (SocketException ex) {
					return false;
				}
			}

			@Override
			public boolean isKnown(String host) {
				return !HostNames.lookUp(host).isEmpty();
			}

			@Override
			public boolean isLoopback(String host) {
				return HostNames.lookUp(host).stream().limit(1).anyMatch(InetAddress::isLoopbackAddress);
			}

			@Override
			public List<String> addresses(String host) {
				return HostNames.lookUp(host).stream().map(InetAddress::getHostAddress).distinct().toList();
			}

			@Override
			public List<String> describe() {
				List<String> reachable = new ArrayList<>();
				List<String> loopback = new ArrayList<>();
				try {
					for (NetworkInterface network : Collections.list(NetworkInterface.getNetworkInterfaces())) {
						for (InetAddress address : Collections.list(network.getInetAddresses())) {
							(address.isLoopbackAddress() ? loopback : reachable)
								.add(new ServerAddress(address.getHostAddress(), 0).host());
						}
					}
				}
				catch (SocketException ex) {
					loopback.add("unknown (%s)".formatted(ex.getMessage()));
				}
				reachable.addAll(loopback);
				return reachable;
			}

		};
	}

	static String hostName() {
		try {
			return InetAddress.getLocalHost().getHostName();
		}
		catch (UnknownHostException ex) {
			return "unknown-host";
		}
	}

	/**
	 * The address from which this machine reaches the first reachable server. Nothing is
	 * sent.
	 */
	static String towards(List<ServerAddress> servers) {
		for (ServerAddress server : servers) {
			List<InetAddress> addresses = HostNames.lookUp(server.host());
			if (addresses.isEmpty()) {
				continue;
			}
			try (DatagramSocket socket = new DatagramSocket()) {
				socket.connect(new InetSocketAddress(addresses.get(0), server.port()));
				InetAddress local = socket.getLocalAddress();
				if (!local.isAnyLocalAddress()) {
					return new ServerAddress(local.getHostAddress(), 0).host();
				}
			}
			catch (IOException | UncheckedIOException | IllegalArgumentException ex) {
				LoggerFactory.getLogger(LocalAddresses.class).debug("There is no route to server {}", server, ex);
			}
		}
		return InetAddress.getLoopbackAddress().getHostAddress();
	}

}
