package io.submarine.cluster.internal.transport.raft;

import java.util.Collection;
import java.util.List;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;

/**
 * Converts between server addresses and JRaft's {@link PeerId}. Each colon in an IPv6
 * host is replaced with a tilde, because JRaft splits a snapshot address at the first
 * colon. JRaft compares addresses as strings, so every address must be converted by this
 * class.
 */
public final class PeerIds {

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
	 * Returns the JRaft peer for the server that sent a report.
	 * @param report the report of a server
	 * @return the peer
	 */
	public static PeerId of(ServerReport report) {
		return of(ServerAddress.parse(report.getAddress()), report.getId());
	}

	/**
	 * Returns the addresses of the given peers.
	 * @param peers the peers
	 * @return the sorted addresses
	 */
	public static List<ServerAddress> addresses(Collection<PeerId> peers) {
		return peers.stream().map(PeerIds::address).sorted().toList();
	}

	/**
	 * Returns the address of a peer.
	 * @param peer the peer
	 * @return the address of the peer
	 */
	public static ServerAddress address(PeerId peer) {
		return address(peer.getEndpoint());
	}

	static ServerAddress address(Endpoint endpoint) {
		return new ServerAddress(endpoint.getIp().replace('~', ':'), endpoint.getPort());
	}

}
