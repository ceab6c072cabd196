/**
 * REST API for listing the members (servers and interpreters) of the clusters that this
 * instance belongs to.
 */
@NullMarked
package io.submarine.sample.members;

import org.jspecify.annotations.NullMarked;
