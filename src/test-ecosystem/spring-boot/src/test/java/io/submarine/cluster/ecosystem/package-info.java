/**
 * Applications on another Spring Boot than the library was built with. Nothing here is
 * for use by others.
 */
@NullMarked
package io.submarine.cluster.ecosystem;

import org.jspecify.annotations.NullMarked;
