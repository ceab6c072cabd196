/**
 * The Spring Boot application that {@code benchmarks/features} measures. Start at
 * {@link io.submarine.cluster.benchmark.application.FeatureApplication}. One profile
 * selects the system, which is this library or a peer, and another selects the role of
 * the process.
 */
package io.submarine.cluster.benchmark.application;
