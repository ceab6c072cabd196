package io.submarine.cluster.internal.transport.raft;

import java.util.Collection;
import java.util.List;
import java.util.Map;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;

/**
 * Converts between server addresses and JRaft's {@link PeerId}. Each colon in an IPv6
 * host is replaced with a tilde, because JRaft splits a snapshot address at the first
 * colon. JRaft compares addresses as strings, so every address must be converted by this
 * class.
 * <p>
 * In database mode, the address of a server can change, so its {@code PeerId} contains
 * only the server ID. Each server maintains its own table that maps those IDs to the
 * current addresses.
 */
public final class PeerIds {

	/**
	 * The prefix of a host that contains a server ID instead of a host name. No real host
	 * name starts with this character.
	 */
	private static final String BY_ID = "@";

	private static final String UNKNOWN = "unknown-";

	private PeerIds() {
	}

	/**
	 * Converts an address to a JRaft peer that has no server ID.
	 * @param address the address of the server
	 * @return the peer, with an ID of 0
	 */
	public static PeerId of(ServerAddress address) {
		return of(address, 0);
	}

	/**
	 * Converts an address and a server ID to a JRaft peer. JRaft treats a different ID at
	 * the same address as a different server. A server with a new data directory
	 * therefore does not receive its predecessor's messages and cannot vote in its place.
	 * @param address the address of the server
	 * @param id the server ID, which was chosen when the server's data directory was
	 * created
	 * @return the peer
	 */
	public static PeerId of(ServerAddress address, int id) {
		return new PeerId(address.host().replace(':', '~'), address.port(), id);
	}

	/**
	 * Creates the JRaft peer for a server in database mode, which is identified by its ID
	 * alone.
	 * @param id the server ID, which was chosen when the server's data directory was
	 * created
	 * @return the peer, whose endpoint contains the ID in place of a host name
	 */
	public static PeerId ofInstance(int id) {
		return new PeerId(BY_ID + id, 1, id);
	}

	/**
	 * Returns the JRaft peer for the server that sent a report.
	 * @param report the report of a server that uses either database mode or a server
	 * list
	 * @return the peer
	 */
	public static PeerId of(ServerReport report) {
		return report.getUsesDatabase() ? ofInstance(report.getId())
				: of(ServerAddress.parse(report.getAddress()), report.getId());
	}

	static ServerAddress address(Endpoint endpoint, Map<Integer, ServerAddress> instances) {
		String host = endpoint.getIp();
		if (!host.startsWith(BY_ID)) {
			return new ServerAddress(host.replace('~', ':'), endpoint.getPort());
		}
		int id = Integer.parseInt(host, BY_ID.length(), host.length(), 10);
		ServerAddress found = instances.get(id);
		return (found != null) ? found : new ServerAddress(UNKNOWN + id, 0);
	}

	/**
	 * Returns the address of a peer. In database mode, the address is looked up by the
	 * server ID.
	 * @param peer the peer
	 * @param instances the addresses of the instances in database mode, keyed by server
	 * ID
	 * @return the address, or a placeholder for which {@link #isKnown} returns
	 * {@code false} if the ID is not in the map
	 */
	public static ServerAddress address(PeerId peer, Map<Integer, ServerAddress> instances) {
		return address(peer.getEndpoint(), instances);
	}

	/**
	 * Returns whether an address is real. In database mode, a server whose address has
	 * not been discovered is represented by a placeholder, which is suitable only for
	 * messages.
	 * @param address the address of a peer
	 * @return {@code false} if the address is a placeholder
	 */
	public static boolean isKnown(ServerAddress address) {
		return address.port() != 0 || !address.host().startsWith(UNKNOWN);
	}

	/**
	 * Returns the addresses of the given peers. In database mode, the addresses are
	 * looked up by server ID.
	 * @param peers the peers
	 * @param instances the addresses of the instances in database mode, keyed by server
	 * ID
	 * @return the sorted addresses
	 */
	public static List<ServerAddress> addresses(Collection<PeerId> peers, Map<Integer, ServerAddress> instances) {
		return peers.stream().map((peer) -> address(peer, instances)).sorted().toList();
	}

	/**
	 * Returns the addresses of peers in a cluster that uses a server list.
	 * @param peers the peers
	 * @return the sorted addresses
	 */
	public static List<ServerAddress> addresses(Collection<PeerId> peers) {
		return addresses(peers, Map.of());
	}

	/**
	 * Returns the address of a peer in a cluster that uses a server list.
	 * @param peer the peer
	 * @return the address of the peer
	 */
	public static ServerAddress address(PeerId peer) {
		return address(peer, Map.of());
	}

}
