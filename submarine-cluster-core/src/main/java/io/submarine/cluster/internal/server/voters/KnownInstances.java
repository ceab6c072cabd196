package io.submarine.cluster.internal.server.voters;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
 * The addresses of the instances, as far as this instance knows them from DNS and from
 * reports. Used only with DNS discovery. Immutable.
 *
 * @param named the sorted addresses that DNS lists, or {@code null} until the first
 * lookup has completed
 * @param lookedUpNanos when the lookup that returned these addresses started
 * @param listing the last lookup that returned any addresses
 * @param contacts the addresses to poll for reports
 * @param addresses the last known address of each server ID
 * @param answered on the leader, the time of the last response of each voter, or the time
 * at which the leader started to poll a voter that has not responded yet
 */
record KnownInstances(@Nullable List<ServerAddress> named, long lookedUpNanos, Listing listing,
		PSortedMap<ServerAddress, Contact> contacts, PSortedMap<Integer, ServerAddress> addresses,
		Map<Integer, Long> answered) {

	static final KnownInstances NONE = new KnownInstances(null, 0, new Listing(List.of(), 0, null), TreePMap.empty(),
			TreePMap.empty(), Map.of());

	/**
	 * How long an address is still polled after it was last mentioned or last responded.
	 * A new instance may be assigned that address and find only itself in a cached DNS
	 * response. Polling the address lets the new instance learn about the existing
	 * cluster.
	 */
	static final long MEMORY_NANOS = TimeUnit.MINUTES.toNanos(2);

	/**
	 * Returns a copy with the result of a DNS lookup. An empty result may be a temporary
	 * DNS failure, so it does not replace a non-empty result that is still valid.
	 */
	KnownInstances lookedUp(List<ServerAddress> found, ServerAddress self, long begunNanos) {
		if (found.isEmpty() && this.named != null && !this.named.isEmpty()
				&& begunNanos - this.lookedUpNanos < RollCall.LOOK_UP_VALID_NANOS) {
			return this;
		}
		return new KnownInstances(List.copyOf(new TreeSet<>(found)), begunNanos,
				this.listing.next(found, self, begunNanos), this.contacts, this.addresses, this.answered)
			.with(found, begunNanos);
	}

	/**
	 * Returns a copy that also polls the given addresses, which were obtained from DNS or
	 * from another instance.
	 */
	KnownInstances with(Collection<ServerAddress> mentioned, long now) {
		PSortedMap<ServerAddress, Contact> next = this.contacts;
		for (ServerAddress address : mentioned) {
			Contact before = next.get(address);
			next = next.plus(address,
					new Contact(now, (before != null) ? before.silentNanos : now, before != null && before.responded));
		}
		return new KnownInstances(this.named, this.lookedUpNanos, this.listing, next, this.addresses, this.answered);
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
			nextContacts = nextContacts.plus(address, new Contact(now, now, true));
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
		Map<Integer, ServerReport> running = InstanceRules.runningById(reports.values());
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
		return new KnownInstances(this.named, this.lookedUpNanos, this.listing, nextContacts,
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
		Map<Integer, ServerReport> running = InstanceRules.runningById(reports);
		Map<Integer, Long> next = new TreeMap<>();
		for (PeerId voter : voters) {
			ServerReports.Received received = answers.others().get(address(voter));
			next.put(voter.getIdx(), (received != null && running.containsKey(voter.getIdx())) ? received.askedNanos()
					: this.answered.getOrDefault(voter.getIdx(), now));
		}
		return new KnownInstances(this.named, this.lookedUpNanos, this.listing, this.contacts, this.addresses, next);
	}

	long silenceNanos(PeerId voter, long now) {
		return now - this.answered.getOrDefault(voter.getIdx(), now);
	}

	ServerAddress address(PeerId peer) {
		return PeerIds.address(peer, this.addresses);
	}

	/**
	 * Returns the addresses that DNS listed recently, but that disappeared without ever
	 * responding.
	 */
	List<ServerAddress> vanished(Set<ServerAddress> answering) {
		return this.contacts.entrySet()
			.stream()
			.filter((contact) -> !contact.getValue().responded && !answering.contains(contact.getKey()))
			.map(Map.Entry::getKey)
			.toList();
	}

	/**
	 * Returns the addresses in DNS that are not among the responding ones and have been
	 * unresponsive for at least the given number of nanoseconds.
	 */
	List<ServerAddress> silent(Set<ServerAddress> answering, long nanos, long now) {
		return (this.named == null) ? List.of() : this.named.stream().filter((address) -> {
			Contact contact = this.contacts.get(address);
			return !answering.contains(address) && (contact == null || now - contact.silentNanos >= nanos);
		}).toList();
	}

	/**
	 * The timestamps that are kept for one polled address.
	 *
	 * @param knownNanos when the address was last mentioned by DNS or another instance,
	 * or last responded
	 * @param silentNanos when the address last responded, or when it was first mentioned
	 * if it has never responded
	 * @param responded whether the address has ever responded
	 */
	record Contact(long knownNanos, long silentNanos, boolean responded) {
	}

	/**
	 * The last DNS result that was not empty. It remains in use during a DNS outage, so
	 * that the leader can still promote the standbys that were listed before the outage.
	 *
	 * @param nanos when the lookup started
	 * @param omittedNanos since when all results have omitted this instance, or
	 * {@code null} if the last result lists it
	 */
	record Listing(List<ServerAddress> addresses, long nanos, @Nullable Long omittedNanos) {

		Listing next(List<ServerAddress> found, ServerAddress self, long begunNanos) {
			return found.isEmpty() ? this : new Listing(List.copyOf(found), begunNanos,
					found.contains(self) ? null : Objects.requireNonNullElse(this.omittedNanos, begunNanos));
		}

		/**
		 * Returns whether DNS has omitted this instance for longer than caches can
		 * explain.
		 */
		boolean omitsSelf() {
			return this.omittedNanos != null && this.nanos - this.omittedNanos >= RollCall.AFTER_CHANGE_NANOS;
		}

	}

}
