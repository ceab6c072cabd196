/**
 * Utilities that do not depend on the rest of the library. The subpackages provide
 * clocks, threads and loggers ({@code concurrent}), information about the calling thread
 * ({@code caller}), durable files ({@code file}), JSON serialization ({@code json}) and a
 * check of the class path ({@code classpath}).
 * <p>
 * This package itself contains the thread-safe {@code RateLimitedLog}, which prevents a
 * repeated message from flooding the log.
 */
@NullMarked
package io.submarine.cluster.internal.support;

import org.jspecify.annotations.NullMarked;
