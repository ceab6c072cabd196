package io.submarine.cluster.internal.setup;

import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.Map;
import java.util.function.Supplier;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.database.Routes;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.transport.MovedServers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Detects that this machine has lost the IP address that the instance registered in the
 * database, and passes the addresses of moved instances to the transport.
 */
final class MachineRoutes implements Routes {

	private static final Logger log = Loggers.get(MachineRoutes.class);

	private final @Nullable ServerAddress detected;

	private final Supplier<String> currentHost;

	private @Nullable ServerAddress reported;

	/**
	 * Creates the routes of one instance.
	 * @param detected the address of the instance, or {@code null} if the instance is a
	 * client or the user has configured its address
	 * @param currentHost detects the address of this machine without a DNS lookup
	 */
	MachineRoutes(@Nullable ServerAddress detected, Supplier<String> currentHost) {
		this.detected = detected;
		this.currentHost = currentHost;
	}

	@Override
	public @Nullable ServerAddress movedTo() {
		if (this.detected == null || isOwn(this.detected.host())) {
			this.reported = null;
			return null;
		}
		ServerAddress current = new ServerAddress(this.currentHost.get(), this.detected.port());
		if (!current.equals(this.reported)) {
			this.reported = current;
			log.info("This machine no longer has the address of instance {}. The other instances now connect to {}.",
					this.detected, current);
		}
		return current;
	}

	/**
	 * Binds a socket, because listing the network interfaces is slow on some systems. An
	 * IP address needs no DNS lookup.
	 */
	private static boolean isOwn(String ipAddress) {
		try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress(ipAddress, 0))) {
			return socket.isBound();
		}
		catch (SocketException ex) {
			// Other failures, such as a lack of file descriptors, prove nothing.
			return !(ex instanceof BindException);
		}
	}

	@Override
	public void redirect(Map<ServerAddress, ServerAddress> moved) {
		MovedServers.replace(this, moved);
	}

}
