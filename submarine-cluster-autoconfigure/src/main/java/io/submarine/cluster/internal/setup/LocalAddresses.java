package io.submarine.cluster.internal.setup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.HostNames;

/**
 * Resolves host names and determines which addresses belong to this machine.
 */
public class LocalAddresses {

	/**
	 * Returns whether any address of the host belongs to this machine. This may block for
	 * several seconds while the host name is resolved.
	 */
	boolean isLocal(String host) {
		return HostNames.lookUp(host)
			.stream()
			.anyMatch((address) -> address.isLoopbackAddress() || !nameOfInterface(address).isEmpty());
	}

	/**
	 * Returns whether the host resolves to at least one IP address.
	 */
	boolean isKnown(String host) {
		return !HostNames.lookUp(host).isEmpty();
	}

	/**
	 * Returns whether binding a port to the host would bind it to the loopback interface.
	 */
	boolean isLoopback(String host) {
		return HostNames.lookUp(host).stream().limit(1).anyMatch(InetAddress::isLoopbackAddress);
	}

	/**
	 * Returns the addresses of a host name that resolves both to this machine and to
	 * other machines. Returns an empty list for any other host.
	 */
	List<String> sharedAddresses(String host) {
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
	public Optional<ServerAddress> soleLocal(List<ServerAddress> servers) {
		List<ServerAddress> own = servers.stream().filter((server) -> isLocal(server.host())).toList();
		return (own.size() == 1 && sharedAddresses(own.get(0).host()).isEmpty()) ? Optional.of(own.get(0))
				: Optional.empty();
	}

	/**
	 * Returns the IP addresses to which the host resolves.
	 */
	List<String> addresses(String host) {
		return HostNames.lookUp(host).stream().map(InetAddress::getHostAddress).distinct().toList();
	}

	/**
	 * Returns the addresses of all network interfaces of this machine, with loopback
	 * addresses last. The list is mainly used in messages.
	 */
	List<String> describe() {
		try {
			return NetworkInterface.networkInterfaces()
				.flatMap(NetworkInterface::inetAddresses)
				.sorted(Comparator.comparing(InetAddress::isLoopbackAddress))
				.map((address) -> new ServerAddress(address.getHostAddress(), 0).host())
				.toList();
		}
		catch (SocketException ex) {
			return List.of("unknown (%s)".formatted(ex.getMessage()));
		}
	}

	/**
	 * Returns the name of the network interface that has the given IP address, or an
	 * empty string if that is unknown.
	 */
	String interfaceName(String address) {
		return HostNames.lookUp(address).stream().map(LocalAddresses::nameOfInterface).collect(Collectors.joining());
	}

	/**
	 * Returns the result of {@link #towards} for the given IP addresses.
	 */
	String sourceAddress(List<String> addresses, int port) {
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

	private static String nameOfInterface(InetAddress address) {
		try {
			NetworkInterface network = NetworkInterface.getByInetAddress(address);
			return (network != null) ? network.getName() : "";
		}
		catch (SocketException ex) {
			return "";
		}
	}

}
