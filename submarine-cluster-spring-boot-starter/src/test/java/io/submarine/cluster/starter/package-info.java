/**
 * Tests an application whose only dependency is the starter. This package is not a public
 * API.
 */
@NullMarked
package io.submarine.cluster.starter;

import org.jspecify.annotations.NullMarked;
