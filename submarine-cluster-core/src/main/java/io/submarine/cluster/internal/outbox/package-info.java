/**
 * Sends the tasks, events and cache evictions of committed database transactions to the
 * cluster.
 */
@NullMarked
package io.submarine.cluster.internal.outbox;

import org.jspecify.annotations.NullMarked;
