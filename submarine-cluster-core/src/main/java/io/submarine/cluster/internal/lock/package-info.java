/**
 * Locks and elections, made of entries, a lease and the feed. Servers only know whose
 * tickets they are. Start at {@link io.submarine.cluster.internal.lock.TicketLocks}.
 *
 * <h2>The protocol</h2>
 *
 * A process that wants a lock stores a {@code Ticket} under the lock's name. The ticket
 * with the smallest revision holds the lock, and that revision is the fencing token.
 * {@code LockQueue} takes these steps for the first of the callers that wait for a name:
 * <ol>
 * <li>Get the {@code LockLease}, which all tickets of this process share.</li>
 * <li>Store the ticket: one log entry.</li>
 * <li>List the tickets of the lock, at any revision from that of the put on.</li>
 * <li>Wait until the {@code TicketFeed} has reported the deletion of all older ones.
 * After a gap in the feed, list again.</li>
 * <li>Give the caller a {@code HeldLock}, if the last renewal of the lease is recent
 * enough.</li>
 * <li>From the next renewal on, follow the feed for the deletion of this ticket, which
 * loses the lease.</li>
 * <li>Delete the ticket when the lock is closed, or no caller is left: one log
 * entry.</li>
 * </ol>
 *
 * <h2>Invariants</h2>
 * <ol>
 * <li><b>No key is written twice.</b> So the tickets that are older than a given one only
 * become fewer, a deletion is final however late it is reported, and a repeated deletion
 * releases no other lock.</li>
 * <li><b>A ticket exists while the last renewal of its lease is recent enough</b>, unless
 * this process deletes it. Servers let no other process delete it or revoke its lease.
 * Only this process's clocks prove that it is recent, since answers may have waited
 * during a pause.</li>
 * <li><b>A lease in doubt is lost for good.</b> Its holders are notified, and its waiters
 * queue again under a new one.</li>
 * <li><b>A ticket is deleted only when its put can no longer be applied.</b> A late put
 * would block the lock as long as this process lives.</li>
 * <li><b>This process never deletes the ticket of a lock that is not closed</b>, nor
 * revokes its lease. The holder needs the remaining time to stop.</li>
 * </ol>
 *
 * <h2>Threads</h2>
 *
 * All steps run one at a time on the loop of {@code LockCalls}, which runs no user code
 * and never blocks. Callers wait for the futures of their {@code Waiter};
 * {@code LockedWork} and {@code Election} continue from them on threads for user code.
 */
@NullMarked
package io.submarine.cluster.internal.lock;

import org.jspecify.annotations.NullMarked;
