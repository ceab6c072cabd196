/**
 * Tests special ways of starting an application, such as AOT mode and DevTools restarts.
 * This package is not public API.
 */
@NullMarked
package io.submarine.cluster.integration.boot;

import org.jspecify.annotations.NullMarked;
