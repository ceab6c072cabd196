/**
 * Access control for the {@code secured} Spring profile, which authenticates readers,
 * writers and operators with HTTP Basic. Without this profile, the sample has no
 * authentication and should be used only on the local machine.
 */
@NullMarked
package io.submarine.sample.access;

import org.jspecify.annotations.NullMarked;
