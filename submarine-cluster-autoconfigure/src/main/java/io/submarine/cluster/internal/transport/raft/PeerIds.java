package io.submarine.cluster.internal.transport.raft;

import java.util.Collection;
import java.util.List;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;
import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

/**
 * Converts addresses to and from JRaft's form, which has a tilde for each colon of an
 * IPv6 host: JRaft splits the address of a snapshot at the first colon. JRaft compares
 * addresses as text, so every address passes through this class.
 */
public final class PeerIds {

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

	static ServerAddress address(Endpoint endpoint) {
		return new ServerAddress(endpoint.getIp().replace('~', ':'), endpoint.getPort());
	}

	/**
	 * Returns the address of a peer.
	 * @param peer the peer, if there is one
	 * @return its address; {@code null} if there is no peer, or for JRaft's empty peer
	 */
	public static @Nullable ServerAddress addressOrNull(@Nullable PeerId peer) {
		return (peer == null || peer.isEmpty()) ? null : address(peer.getEndpoint());
	}

	/**
	 * Returns the addresses of peers.
	 * @param peers the peers
	 * @return their addresses, sorted
	 */
	public static List<ServerAddress> addresses(Collection<PeerId> peers) {
		return peers.stream().map((peer) -> address(peer.getEndpoint())).sorted().toList();
	}

	/**
	 * Returns the address of a peer.
	 * @param peer the peer
	 * @return its address
	 */
	public static ServerAddress address(PeerId peer) {
		return address(peer.getEndpoint());
	}

}
