/**
 * A sample notebook application that uses the starter only through its public API. The
 * entry point is {@link io.submarine.sample.SampleApplication}.
 * <p>
 * The {@code metadata}, {@code events}, {@code members} and {@code cluster} packages
 * expose features of the library over REST. The {@code note}, {@code notebook} and
 * {@code interpreter} packages build the notebook on top of those features.
 */
@NullMarked
package io.submarine.sample;

import org.jspecify.annotations.NullMarked;
