package io.submarine.cluster.internal.setup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.transport.HostNames;

/**
 * Resolves host names and determines which addresses belong to this machine.
 */
public interface LocalAddresses {

	/**
	 * Returns whether any address of the host belongs to this machine. This may block for
	 * several seconds while the host name is resolved.
	 */
	boolean isLocal(String host);

	/**
	 * Returns whether the host resolves to at least one IP address.
	 */
	boolean isKnown(String host);

	/**
	 * Returns whether binding a port to the host would bind it to the loopback interface.
	 */
	boolean isLoopback(String host);

	/**
	 * Returns the addresses of a host name that resolves both to this machine and to
	 * other machines. Returns an empty list for any other host.
	 */
	default List<String> sharedAddresses(String host) {
		// Check IPv4 and IPv6 separately. A single machine may not have its IPv6 address
		// configured, or its IPv4 address may belong to a NAT router.
		return Stream.of(true, false)
			.map((ipv6) -> addresses(host).stream().filter((address) -> address.contains(":") == ipv6).toList())
			.filter((family) -> family.stream().anyMatch(this::isLocal) && !family.stream().allMatch(this::isLocal))
			.findFirst()
			.orElse(List.of());
	}

	/**
	 * Returns the listed server whose address belongs to this machine. The result is
	 * empty unless there is exactly one such server and its host name does not also
	 * resolve to other machines.
	 */
	default Optional<ServerAddress> soleLocal(List<ServerAddress> servers) {
		List<ServerAddress> own = servers.stream().filter((server) -> isLocal(server.host())).toList();
		return (own.size() == 1 && sharedAddresses(own.get(0).host()).isEmpty()) ? Optional.of(own.get(0))
				: Optional.empty();
	}

	/**
	 * Returns the IP addresses to which the host resolves.
	 */
	List<String> addresses(String host);

	/**
	 * Returns the addresses of all network interfaces of this machine, with loopback
	 * addresses last. The list is mainly used in messages.
	 */
	List<String> describe();

	/**
	 * Returns the name of the network interface that has the given IP address, or an
	 * empty string if that is unknown.
	 */
	default String interfaceName(String address) {
		return "";
	}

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
			public String interfaceName(String address) {
				try {
					for (InetAddress own : HostNames.lookUp(address)) {
						NetworkInterface network = NetworkInterface.getByInetAddress(own);
						if (network != null) {
							return network.getName();
						}
					}
					return "";
				}
				catch (SocketException ex) {
					return "";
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

	/**
	 * Returns the result of {@link #towards} for the given IP addresses.
	 */
	default String sourceAddress(List<String> addresses, int port) {
		return towards(addresses.stream().map((address) -> new ServerAddress(address, port)).toList());
	}

	/**
	 * Returns the local address that this machine uses to reach the first server to which
	 * it has a route, or the loopback address if there is no route. Connecting a UDP
	 * socket selects the route without sending any packets.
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
				Loggers.get(LocalAddresses.class).debug("Cannot find a network route to server {}", server, ex);
			}
		}
		return InetAddress.getLoopbackAddress().getHostAddress();
	}

}
