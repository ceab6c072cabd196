/**
 * Runs Java and Python code in child processes, which keep variables and definitions from
 * one run to the next. Start reading at
 * {@link io.submarine.sample.interpreter.runner.CodeRunner}. This package does not use
 * the cluster.
 */
@NullMarked
package io.submarine.sample.interpreter.runner;

import org.jspecify.annotations.NullMarked;
