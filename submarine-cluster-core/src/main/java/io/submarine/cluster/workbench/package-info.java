/**
 * Features that are specific to Submarine.
 * {@link io.submarine.cluster.workbench.NoteEvent} announces changes to shared notes, and
 * {@link io.submarine.cluster.workbench.InterpreterStarter} starts a single interpreter
 * process for each interpreter group. All types in this package are thread-safe or
 * immutable.
 */
@NullMarked
package io.submarine.cluster.workbench;

import org.jspecify.annotations.NullMarked;
