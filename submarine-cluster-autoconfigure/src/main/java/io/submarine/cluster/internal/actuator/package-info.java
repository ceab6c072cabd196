/**
 * Spring Boot Actuator support. The subpackages contain the endpoints with the web
 * console ({@code endpoint}), the health indicator ({@code health}) and the meters
 * ({@code metrics}). They are separate because each requires a different optional
 * dependency. The {@code autoconfigure.actuate} package creates their beans.
 */
@NullMarked
package io.submarine.cluster.internal.actuator;

import org.jspecify.annotations.NullMarked;
