/**
 * Integrations with Spring and with other libraries. Each feature has its own
 * auto-configuration:
 * <ul>
 * <li>{@code locking}: {@code @ClusterLocked} methods</li>
 * <li>{@code transaction} and {@code outbox}: database transactions</li>
 * <li>{@code scheduling}: cluster jobs and task handlers</li>
 * <li>{@code session} and {@code security}: Spring Session and Spring Security</li>
 * <li>{@code web}: status 503 for requests that need an unavailable cluster</li>
 * <li>{@code ratelimit}: Bucket4j</li>
 * <li>{@code stomp}: Spring's simple STOMP broker</li>
 * <li>{@code cache}: evictions from local Spring caches</li>
 * <li>{@code cloud}: Spring Cloud's {@code DiscoveryClient}</li>
 * <li>{@code shedlock} and {@code lockregistry}: locks for ShedLock and Spring
 * Integration</li>
 * <li>{@code localstate}: the report of state that the instances do not share</li>
 * </ul>
 * <p>
 * The adapters that applications inject, such as the session repositories, are not final,
 * because Spring creates a subclass of a bean to apply an application's aspect.
 */
@NullMarked
package io.submarine.cluster.internal.integration;

import org.jspecify.annotations.NullMarked;
