package io.submarine.cluster.internal.server.voters;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Overview;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.protocol.ServerSummary;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * Where the instances are, as far as one of them knows. Immutable.
 *
 * @param named the addresses under the DNS name, sorted; {@code null} before the first
 * look-up has ended
 * @param lookedUpNanos when that look-up began
 * @param contacts the addresses to ask
 * @param addresses where each server id has answered last
 * @param answered as leader: when each voter has answered last, or was first asked
 */
record KnownInstances(@Nullable List<ServerAddress> named, long lookedUpNanos,
		PSortedMap<ServerAddress, Contact> contacts, PSortedMap<Integer, ServerAddress> addresses,
		Map<Integer, Long> answered) {

	static final KnownInstances NONE = new KnownInstances(null, 0, TreePMap.empty(), TreePMap.empty(), Map.of());

	/**
	 * For how long an address is still asked. A new instance may get it, and find nothing
	 * but itself in a cached answer of the DNS.
	 */
	static final long MEMORY_NANOS = TimeUnit.MINUTES.toNanos(2);

	/** A failure of the DNS does not cancel an answer that is still valid. */
	KnownInstances lookedUp(List<ServerAddress> found, long begunNanos) {
		if (found.isEmpty() && this.named != null && !this.named.isEmpty()
				&& begunNanos - this.lookedUpNanos < RollCall.LOOK_UP_VALID_NANOS) {
			return this;
		}
		return new KnownInstances(List.copyOf(new TreeSet<>(found)), begunNanos, this.contacts, this.addresses,
				this.answered)
			.with(found, begunNanos);
	}

	/** Adds addresses that the DNS or another instance has named. */
	KnownInstances with(Collection<ServerAddress> mentioned, long now) {
		PSortedMap<ServerAddress, Contact> next = this.contacts;
		for (ServerAddress address : mentioned) {
			Contact before = next.get(address);
			next = next.plus(address, new Contact(now, (before != null) ? before.silentNanos : now));
		}
		return new KnownInstances(this.named, this.lookedUpNanos, next, this.addresses, this.answered);
	}

	/**
	 * Notes who has answered, and forgets what nobody has named for long.
	 * @param reports the recent reports of all instances, including this one
	 * @param voters whose addresses are kept however long they are silent
	 */
	KnownInstances heard(Map<ServerAddress, ServerReport> reports, Collection<PeerId> voters, long now) {
		PSortedMap<ServerAddress, Contact> nextContacts = this.contacts;
		for (ServerAddress address : reports.keySet()) {
			nextContacts = nextContacts.plus(address, new Contact(now, now));
		}
		for (Map.Entry<ServerAddress, Contact> contact : this.contacts.entrySet()) {
			if (now - contact.getValue().knownNanos > MEMORY_NANOS && !reports.containsKey(contact.getKey())) {
				nextContacts = nextContacts.minus(contact.getKey());
			}
		}
		Map<Integer, ServerAddress> located = new TreeMap<>();
		for (PeerId voter : voters) {
			ServerAddress last = this.addresses.get(voter.getIdx());
			if (last != null) {
				located.put(voter.getIdx(), last);
			}
		}
		// What an instance says itself is newer than what a leader says of it.
		reports.values().forEach((report) -> locateVoters(report.getOverview(), located));
		Map<Integer, ServerReport> running = InstanceRules.runningById(reports.values());
		reports.forEach((address, report) -> {
			if (running.containsKey(report.getId())) {
				located.put(report.getId(), ServerAddress.parse(running.get(report.getId()).getAddress()));
			}
			else if (report.getNodeRunning()) {
				// Two nodes with one id could vote twice in a term.
				located.remove(report.getId());
			}
		});
		return new KnownInstances(this.named, this.lookedUpNanos, nextContacts,
				located.equals(this.addresses) ? this.addresses : TreePMap.from(located), this.answered);
	}

	private static void locateVoters(Overview overview, Map<Integer, ServerAddress> located) {
		for (ServerSummary server : overview.getServersList()) {
			if (server.getVoter()) {
				ServerAddress address = ServerAddress.parse(server.getAddress());
				if (PeerIds.isKnown(address)) {
					located.put(server.getId(), address);
				}
			}
		}
	}

	/** Notes which voters answer their leader. With none, it forgets all. */
	KnownInstances answered(List<PeerId> voters, ServerReports.Answers answers, Collection<ServerReport> reports,
			long now) {
		Map<Integer, ServerReport> running = InstanceRules.runningById(reports);
		Map<Integer, Long> next = new TreeMap<>();
		for (PeerId voter : voters) {
			ServerReports.Received received = answers.others().get(address(voter));
			next.put(voter.getIdx(), (received != null && running.containsKey(voter.getIdx())) ? received.askedNanos()
					: this.answered.getOrDefault(voter.getIdx(), now));
		}
		return new KnownInstances(this.named, this.lookedUpNanos, this.contacts, this.addresses, next);
	}

	long silenceNanos(PeerId voter, long now) {
		return now - this.answered.getOrDefault(voter.getIdx(), now);
	}

	ServerAddress address(PeerId peer) {
		return PeerIds.address(peer, this.addresses);
	}

	/** The addresses under the name that have not answered for at least some time. */
	List<ServerAddress> silent(Set<ServerAddress> answering, long nanos, long now) {
		return (this.named == null) ? List.of() : this.named.stream().filter((address) -> {
			Contact contact = this.contacts.get(address);
			return !answering.contains(address) && (contact == null || now - contact.silentNanos >= nanos);
		}).toList();
	}

	/**
	 * One address.
	 *
	 * @param knownNanos when it was last named, or answered
	 * @param silentNanos when it last answered, or was first named
	 */
	record Contact(long knownNanos, long silentNanos) {
	}

}
