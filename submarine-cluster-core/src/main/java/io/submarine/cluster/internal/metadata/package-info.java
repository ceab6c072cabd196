/**
 * Creates the templates of {@link io.submarine.cluster.metadata}, whose constructors are
 * not API. Thread-safe.
 */
@NullMarked
package io.submarine.cluster.internal.metadata;

import org.jspecify.annotations.NullMarked;
