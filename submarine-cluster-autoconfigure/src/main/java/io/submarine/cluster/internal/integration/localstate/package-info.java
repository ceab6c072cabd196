/**
 * Finds the application's state that is not shared between instances. The entry point is
 * {@link io.submarine.cluster.internal.integration.localstate.LocalStateReport}, and
 * {@code Checks} lists what it looks for.
 * <p>
 * The checks run once, on the thread that delivers member events. A check that fails
 * becomes a finding and does not affect the other checks.
 */
@NullMarked
package io.submarine.cluster.internal.integration.localstate;

import org.jspecify.annotations.NullMarked;
