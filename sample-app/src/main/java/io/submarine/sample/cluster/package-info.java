/**
 * Provides access to the clusters that this instance belongs to, and reports their status
 * over REST.
 */
@NullMarked
package io.submarine.sample.cluster;

import org.jspecify.annotations.NullMarked;
