/**
 * Runs the code in paragraphs. Start reading at
 * {@link io.submarine.sample.interpreter.ParagraphRuns}, which requests a run.
 * <p>
 * Each run is an entry in the key-value store from the time it is requested until it
 * ends. As a result, a paragraph has at most one run at a time, and a crash does not lose
 * track of a run. The interpreter of the run's group claims the run, executes it and
 * stores the output. The servers start interpreters for groups that have none, and mark a
 * run as failed if its interpreter crashes.
 */
@NullMarked
package io.submarine.sample.interpreter;

import org.jspecify.annotations.NullMarked;
