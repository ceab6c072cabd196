/**
 * Features that are specific to Submarine.
 * {@link io.submarine.cluster.workbench.NoteEvent} announces changes to shared notes, and
 * {@link io.submarine.cluster.workbench.InterpreterStarter} starts a single interpreter
 * process for each interpreter group. All types in this package are thread-safe or
 * immutable.
 * <p>
 * {@code InterpreterStarter} and its supporting types ({@code InterpreterStart},
 * {@code PlacementStrategy}, {@code ProcessLauncher} and {@code ServerLoad}) are not part
 * of the stable API, and can change in any release.
 */
@NullMarked
package io.submarine.cluster.workbench;

import org.jspecify.annotations.NullMarked;
