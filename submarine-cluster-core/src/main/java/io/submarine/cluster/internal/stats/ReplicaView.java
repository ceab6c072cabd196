package io.submarine.cluster.internal.stats;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/**
 * The state that one server has applied, at one revision, for operators. Immutable. It
 * keeps that state in memory for as long as it is referenced.
 */
public interface ReplicaView {

	/**
	 * The revision of the newest change.
	 * @return the revision; 0 if nothing has ever changed
	 */
	long revision();

	/**
	 * The limits of the cluster, which are the same on every server.
	 * @return the limits
	 */
	Limits limits();

	/**
	 * The revision of the oldest change that the feed still keeps.
	 * @return the revision; {@link #revision()} + 1 if the feed keeps none
	 */
	long feedFirstRevision();

	/**
	 * The number of leases.
	 * @return the number, including sessions
	 */
	int leaseCount();

	/**
	 * Returns leases, including the sessions of clients and the leases of members.
	 * @param after returns only leases with a larger id; 0 for all
	 * @param limit the maximum number, from 1
	 * @return the leases in the order in which they were granted
	 */
	List<Lease> leases(long after, int limit);

	/**
	 * Returns the newest changes that the feed keeps.
	 * @param limit the maximum number, from 1
	 * @return the changes, the newest last
	 */
	List<Change> recentChanges(int limit);

	/**
	 * Returns entries in the order of their keys. A page also ends at 1 MiB of stored
	 * data.
	 * @param prefix the beginning of the keys; empty for all
	 * @param after returns only later keys; empty for the first page
	 * @param limit the maximum number, from 1
	 * @param values whether to include the values
	 * @return the page
	 */
	Page entries(String prefix, String after, int limit, boolean values);

	/**
	 * A page of entries.
	 *
	 * @param entries the entries
	 * @param next the last key, if more entries follow
	 */
	record Page(List<StoredEntry> entries, @Nullable String next) {

		public Page {
			entries = List.copyOf(entries);
		}

	}

	/**
	 * An entry.
	 *
	 * @param key the key
	 * @param version the number of writes since it was created
	 * @param modRevision the revision of the last write
	 * @param leaseId the lease that it is bound to, if any
	 * @param bytes the size of the value
	 * @param value the value, if it was requested and is UTF-8
	 * @param valueBase64 the value, if it was requested and is not UTF-8
	 */
	record StoredEntry(String key, long version, long modRevision, @Nullable Long leaseId, int bytes,
			@Nullable String value, @Nullable String valueBase64) {

	}

	/**
	 * A lease.
	 *
	 * @param id the id; for a member, also its incarnation
	 * @param ttl the time to live after each renewal
	 * @param session whether it is the session of a client
	 * @param entries the number of entries that are bound to it
	 * @param keys the keys of the first ten of these entries
	 */
	record Lease(long id, Duration ttl, boolean session, int entries, List<String> keys) {

		public Lease {
			keys = List.copyOf(keys);
		}

	}

	/**
	 * A change.
	 *
	 * @param revision the position among all changes
	 * @param time when it was requested, by the wall clock of the leader
	 * @param kind {@code PUT}, {@code DELETE}, {@code EVENT}, or for a member
	 * {@code JOINED}, {@code SUSPECT}, {@code RECOVERED}, {@code LOST} or {@code LEFT}
	 * @param about the key of the entry or member, or the id of the event
	 * @param details further details by name
	 */
	record Change(long revision, Instant time, String kind, String about, Map<String, String> details) {

		public Change {
			details = Map.copyOf(details);
		}

	}

	/**
	 * The limits of a cluster.
	 *
	 * @param maxValueBytes the size of one value
	 * @param maxStoreBytes the memory of all entries, cached results and member reports
	 * @param maxTransactionOperations the number of steps of one transaction
	 * @param maxLeases the number of leases, including sessions
	 * @param maxSessionWindow the number of unacknowledged writes of one client
	 * @param feedMaxItems the number of changes that the feed keeps
	 * @param feedMaxBytes the size of these changes
	 */
	record Limits(long maxValueBytes, long maxStoreBytes, int maxTransactionOperations, int maxLeases,
			int maxSessionWindow, long feedMaxItems, long feedMaxBytes) {

	}

}
