/**
 * The configuration properties of the integrations. Each property and its default value
 * are declared in exactly one record. The records do not refer to optional libraries, so
 * the check for unknown property names can inspect them in every application. Add a new
 * record to {@code PropertyCheck}, which otherwise rejects its properties.
 */
@NullMarked
package io.submarine.cluster.internal.properties;

import org.jspecify.annotations.NullMarked;
