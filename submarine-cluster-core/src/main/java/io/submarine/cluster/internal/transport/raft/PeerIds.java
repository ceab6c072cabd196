package io.submarine.cluster.internal.transport.raft;

import java.util.Collection;
import java.util.List;
import java.util.Map;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;

/**
 * Converts addresses to and from JRaft's form, which has a tilde for each colon of an
 * IPv6 host: JRaft splits the address of a snapshot at the first colon. JRaft compares
 * addresses as text, so every address passes through this class.
 * <p>
 * An instance, whose address may change, is named by its id alone. Its address is looked
 * up in a table that belongs to one server.
 */
public final class PeerIds {

	/** No host name begins with this. */
	private static final String BY_ID = "@";

	private static final String UNKNOWN = "unknown-";

	private PeerIds() {
	}

	/**
	 * Converts an address to JRaft's form.
	 * @param address the address
	 * @return the peer at this address, without an id
	 */
	public static PeerId of(ServerAddress address) {
		return of(address, 0);
	}

	/**
	 * Names a server with its id. To JRaft, another id at the same address is another
	 * server, which gets none of its messages and has none of its votes.
	 * @param address the server's address
	 * @param id the id that was chosen with the server's data directory
	 * @return the peer
	 */
	public static PeerId of(ServerAddress address, int id) {
		return new PeerId(address.host().replace(':', '~'), address.port(), id);
	}

	/**
	 * Names an instance.
	 * @param id the id that was chosen with its data directory
	 * @return the peer, whose endpoint also contains the id
	 */
	public static PeerId ofInstance(int id) {
		return new PeerId(BY_ID + id, 1, id);
	}

	/**
	 * Names the server that has sent a report.
	 * @param report of an instance, or of a server with a server list
	 * @return the peer
	 */
	public static PeerId of(ServerReport report) {
		return report.getName().isEmpty() ? of(ServerAddress.parse(report.getAddress()), report.getId())
				: ofInstance(report.getId());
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
	 * Returns the address of a peer, which may be an instance.
	 * @param peer the peer
	 * @param instances the addresses of instances by their ids
	 * @return its address, or one that is not {@linkplain #isKnown known}
	 */
	public static ServerAddress address(PeerId peer, Map<Integer, ServerAddress> instances) {
		return address(peer.getEndpoint(), instances);
	}

	/**
	 * Tells real addresses from those that only stand for an instance in messages.
	 * @param address the address of a peer
	 * @return false if it is not known where the instance is
	 */
	public static boolean isKnown(ServerAddress address) {
		return address.port() != 0 || !address.host().startsWith(UNKNOWN);
	}

	/**
	 * Returns the addresses of peers, which may be instances.
	 * @param peers the peers
	 * @param instances the addresses of instances by their ids
	 * @return their addresses, sorted
	 */
	public static List<ServerAddress> addresses(Collection<PeerId> peers, Map<Integer, ServerAddress> instances) {
		return peers.stream().map((peer) -> address(peer, instances)).sorted().toList();
	}

	/**
	 * Returns the addresses of peers of a server list.
	 * @param peers the peers
	 * @return their addresses, sorted
	 */
	public static List<ServerAddress> addresses(Collection<PeerId> peers) {
		return addresses(peers, Map.of());
	}

	/**
	 * Returns the address of a peer.
	 * @param peer the peer
	 * @return its address
	 */
	public static ServerAddress address(PeerId peer) {
		return address(peer, Map.of());
	}

}
