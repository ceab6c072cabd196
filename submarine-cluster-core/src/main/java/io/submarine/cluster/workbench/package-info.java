/**
 * Functions that are specific to Submarine: events about shared notes
 * ({@link io.submarine.cluster.workbench.NoteEvent}), and the start of one interpreter
 * process for each group ({@link io.submarine.cluster.workbench.InterpreterStarter}).
 * Types here are thread-safe or immutable.
 */
@NullMarked
package io.submarine.cluster.workbench;

import org.jspecify.annotations.NullMarked;
