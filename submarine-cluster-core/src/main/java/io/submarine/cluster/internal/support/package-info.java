/**
 * Utilities that do not depend on the rest of the library. The subpackages provide
 * clocks, threads and loggers ({@code concurrent}), information about the calling thread
 * ({@code caller}), durable files ({@code file}), JSON serialization ({@code json}) and a
 * check of the class path ({@code classpath}).
 * <p>
 * To log a message once, once for each key or at most once per interval, use a
 * {@link io.submarine.cluster.internal.support.concurrent.LogLimiter} instead of a flag
 * or a timestamp. Two classes build on the limiter. {@code RateLimitedLog} also counts
 * the warnings that it suppresses, and {@code CallSiteWarning} uses the application's
 * calling method as the key.
 */
@NullMarked
package io.submarine.cluster.internal.support;

import org.jspecify.annotations.NullMarked;
