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
 * The addresses of the instances, as far as this instance knows them from the database
 * and from reports. Used only in database mode. Immutable.
 *
 * @param admitted the sorted addresses of this instance and of the instances that it has
 * admitted, or {@code null} until they have been read for the first time
 * @param admittedNanos when these addresses were read
 * @param contacts the addresses to poll for reports
 * @param addresses the last known address of each server ID
 * @param answered on the leader, the time of the last response of each voter, or the time
 * at which the leader started to poll a voter that has not responded yet
 */
record KnownInstances(@Nullable List<ServerAddress> admitted, long admittedNanos,
		PSortedMap<ServerAddress, Contact> contacts, PSortedMap<Integer, ServerAddress> addresses,
		Map<Integer, Long> answered) {

	static final KnownInstances NONE = new KnownInstances(null, 0, TreePMap.empty(), TreePMap.empty(), Map.of());

	/**
	 * How long an address is still polled after it was last mentioned or last responded.
	 */
	static final long MEMORY_NANOS = TimeUnit.MINUTES.toNanos(2);

	/**
	 * Returns a copy with the addresses that were admitted at the given time.
	 */
	KnownInstances withAdmitted(List<ServerAddress> found, long nanos) {
		return new KnownInstances(List.copyOf(new TreeSet<>(found)), nanos, this.contacts, this.addresses,
				this.answered)
			.with(found, nanos);
	}

	/**
	 * Returns a copy that also polls the given addresses, which were obtained from the
	 * database or from another instance.
	 */
	KnownInstances with(Collection<ServerAddress> mentioned, long now) {
		PSortedMap<ServerAddress, Contact> next = this.contacts;
		for (ServerAddress address : mentioned) {
			Contact before = next.get(address);
			next = next.plus(address, new Contact(now, (before != null) ? before.silentNanos : now));
		}
		return new KnownInstances(this.admitted, this.admittedNanos, next, this.addresses, this.answered);
	}

	/**
	 * Returns a copy that records which instances have responded and at which addresses.
	 * Addresses that have neither responded nor been mentioned for {@link #MEMORY_NANOS}
	 * are dropped.
	 * @param reports the recent reports of all instances, including this instance
	 * @param voters the voters, whose last known addresses are kept no matter how long
	 * they have been unresponsive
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
		// Apply the addresses from the leader's overview first, and then overwrite them.
		// The address that an instance reports itself is more recent.
		reports.values().forEach((report) -> locateVoters(report.getOverview(), located));
		Map<Integer, ServerReport> running = DatabaseRules.runningById(reports.values());
		reports.forEach((address, report) -> {
			if (running.containsKey(report.getId())) {
				located.put(report.getId(), ServerAddress.parse(running.get(report.getId()).getAddress()));
			}
			else if (report.getNodeRunning()) {
				// Several instances use this ID. Make the ID unreachable, because two
				// Raft nodes with the same ID could vote twice in one term.
				located.remove(report.getId());
			}
		});
		return new KnownInstances(this.admitted, this.admittedNanos, nextContacts,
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

	/**
	 * Returns a copy that records when each of the given voters last responded to the
	 * leader. Passing an empty list, as an instance does when it is not the leader,
	 * clears all recorded times.
	 */
	KnownInstances answered(List<PeerId> voters, ServerReports.Answers answers, Collection<ServerReport> reports,
			long now) {
		Map<Integer, ServerReport> running = DatabaseRules.runningById(reports);
		Map<Integer, Long> next = new TreeMap<>();
		for (PeerId voter : voters) {
			ServerReports.Received received = answers.others().get(address(voter));
			next.put(voter.getIdx(), (received != null && running.containsKey(voter.getIdx())) ? received.askedNanos()
					: this.answered.getOrDefault(voter.getIdx(), now));
		}
		return new KnownInstances(this.admitted, this.admittedNanos, this.contacts, this.addresses, next);
	}

	long silenceNanos(PeerId voter, long now) {
		return now - this.answered.getOrDefault(voter.getIdx(), now);
	}

	ServerAddress address(PeerId peer) {
		return PeerIds.address(peer, this.addresses);
	}

	/**
	 * Returns the admitted addresses that are not among the responding ones and have been
	 * unresponsive for at least the given number of nanoseconds.
	 */
	List<ServerAddress> silent(Set<ServerAddress> answering, long nanos, long now) {
		return (this.admitted == null) ? List.of() : this.admitted.stream().filter((address) -> {
			Contact contact = this.contacts.get(address);
			return !answering.contains(address) && (contact == null || now - contact.silentNanos >= nanos);
		}).toList();
	}

	/**
	 * The timestamps that are kept for one polled address.
	 *
	 * @param knownNanos when the address was last mentioned by the database or another
	 * instance, or last responded
	 * @param silentNanos when the address last responded, or when it was first mentioned
	 * if it has never responded
	 */
	record Contact(long knownNanos, long silentNanos) {
	}

}
