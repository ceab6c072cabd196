/**
 * Detects a Spring Boot application that depends on the core module instead of the
 * starter. {@code SpringApplication} loads {@code MissingStarterCheck} from
 * {@code META-INF/spring.factories} and runs it once during startup. The check only logs
 * a warning and never fails startup.
 */
@NullMarked
package io.submarine.cluster.internal.support.classpath;

import org.jspecify.annotations.NullMarked;
