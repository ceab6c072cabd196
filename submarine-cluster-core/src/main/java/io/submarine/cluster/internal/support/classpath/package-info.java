/**
 * Inspects the application's classes during startup, on the calling thread.
 * {@code BeanMethods} finds the annotated methods of beans.
 * <p>
 * {@code MissingStarterCheck} detects a Spring Boot application that depends on the core
 * module instead of the starter. {@code SpringApplication} loads it from
 * {@code META-INF/spring.factories} and runs it once during startup. The check only logs
 * a warning and never fails startup.
 */
@NullMarked
package io.submarine.cluster.internal.support.classpath;

import org.jspecify.annotations.NullMarked;
