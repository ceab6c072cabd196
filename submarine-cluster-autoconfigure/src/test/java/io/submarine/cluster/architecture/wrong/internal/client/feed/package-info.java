/**
 * Examples on which rules fail.
 */
@NullMarked
package io.submarine.cluster.architecture.wrong.internal.client.feed;

import org.jspecify.annotations.NullMarked;
