/**
 * Tests applications that use a different Spring Boot version than the library was built
 * with. This package is not public API.
 */
@NullMarked
package io.submarine.cluster.ecosystem;

import org.jspecify.annotations.NullMarked;
