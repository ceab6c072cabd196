/**
 * Implements locks and leader elections on top of key-value entries, a lease and the
 * change feed. The only lock-specific logic on the servers is tracking which instance
 * owns each ticket, and reporting whether a new ticket is the only one. Start reading at
 * {@link io.submarine.cluster.internal.lock.TicketLocks}.
 * <h2>Protocol</h2> To request a lock, an instance stores an entry, called a
 * {@code Ticket}, under the lock's name. The ticket with the lowest revision holds the
 * lock, and that revision is the fencing token. {@code LockQueues} keeps a
 * {@code LockQueue} for each lock in use, which performs the following steps on behalf of
 * the first local caller that is waiting for a lock:
 * <ol>
 * <li>Obtain the {@code LockLease}, which all tickets of this instance share.</li>
 * <li>Store the ticket. This takes one Raft log entry.</li>
 * <li>List the lock's tickets, as of the revision at which the ticket was stored or any
 * later revision. This does not need a request if the reply has reported that the ticket
 * is the only one.</li>
 * <li>If older tickets exist, list the tickets again with a query that the Raft leader
 * delays until the preceding ticket is deleted, but only for a fraction of a second.</li>
 * <li>If older tickets remain, wait until the {@code TicketFeed} has reported the
 * deletion of all older tickets. If the change feed has a gap, list the tickets
 * again.</li>
 * <li>Return a {@code HeldLock} to the caller, provided that the lease was renewed
 * recently enough.</li>
 * <li>Starting with the first lease renewal after a brief hold, watch the change feed for
 * the deletion of the holder's own ticket. If that ticket is deleted, treat the lease as
 * lost.</li>
 * <li>Delete the ticket when the lock is closed or no caller is waiting anymore. This
 * takes one Raft log entry. If a local caller is waiting when the lock is closed, the
 * same write stores the next ticket, at the end of the queue.</li>
 * </ol>
 * <h2>Invariants</h2>
 * <ol>
 * <li><b>No ticket key is written twice.</b> As a result, the set of tickets that are
 * older than a given ticket can only shrink, a deletion is final no matter how late it is
 * reported, and a retried deletion cannot release another caller's lock.</li>
 * <li><b>A ticket exists as long as its lease was renewed recently enough</b>, unless the
 * owning instance deletes it. The servers do not allow other instances to delete the
 * ticket or to revoke its lease. Only the owner's clocks can prove that a renewal is
 * recent, because a response may have been buffered while the process was paused.</li>
 * <li><b>A lock whose lease has lapsed is not held until a renewal and a read of its
 * ticket have succeeded.</b> Waiters keep their tickets during the lapse. If the lease
 * has ended, lock holders are notified, and waiters rejoin the queue with a new
 * lease.</li>
 * <li><b>A ticket is deleted only when the write that stores it can no longer be
 * applied.</b> A write that was applied after the deletion would block the lock for as
 * long as the instance keeps running.</li>
 * <li><b>An instance deletes the ticket of a lock that has not been closed only after the
 * lock has been lost for a whole time to live</b>, and never revokes that ticket's lease.
 * The holder needs that time to stop its work.</li>
 * </ol>
 * <h2>Database transactions</h2> {@code ThreadLocks} knows which locks protect the work
 * of a thread, {@code KeptLocks} postpones releases until a transaction has completed,
 * and {@code TransactionWait} ends the deadlocks that this can cause.
 * <h2>Threading</h2> All protocol steps run one at a time on the {@code LockCalls} loop,
 * which never runs user code and never blocks. Blocking callers wait on the futures of
 * their {@code Waiter}. {@code LockedWork} and {@code Election} attach continuations to
 * those futures, and the continuations run on the threads reserved for user code. The
 * library's own locks and elections use internal threads instead. If a protocol step
 * throws, the instance gives up its lease, because the state of its tickets is unknown.
 */
@NullMarked
package io.submarine.cluster.internal.lock;

import org.jspecify.annotations.NullMarked;
