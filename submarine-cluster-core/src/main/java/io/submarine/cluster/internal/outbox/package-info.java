/**
 * Sends the tasks, events and cache evictions of committed database transactions to the
 * cluster, each exactly once. Start at {@code Outboxes}.
 * <p>
 * A transaction inserts <i>rows</i>, and tells its instance's {@code Outbox} their
 * <i>keys</i> when it completes. Rows with the same key are applied in order. On its own
 * thread, the <i>relay</i> makes a <i>pass</i> for the keys, and periodically a
 * <i>sweep</i> over the rows of all instances. A <i>barrier</i> is a pass that a direct
 * call waits for. The state machine skips the rows that it knows, so relays need no
 * coordination.
 * <p>
 * A failed insert or barrier is thrown to the caller. Other failures are logged, and the
 * rows remain. "The outbox" in docs/architecture.md explains why the protocol is safe.
 */
@NullMarked
package io.submarine.cluster.internal.outbox;

import org.jspecify.annotations.NullMarked;
