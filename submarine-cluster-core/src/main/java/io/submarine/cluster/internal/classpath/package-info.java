/**
 * Detects a Spring Boot application that depends on the core instead of the starter.
 * {@code SpringApplication} finds the check in {@code META-INF/spring.factories} and runs
 * it once during startup. The check only logs a warning.
 */
@NullMarked
package io.submarine.cluster.internal.classpath;

import org.jspecify.annotations.NullMarked;
