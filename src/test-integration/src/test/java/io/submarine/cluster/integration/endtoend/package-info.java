/**
 * Three servers of the sample, as operators and users meet them: log, metrics, actuator
 * endpoint and interpreters. Start at {@code SampleClusterTests}.
 * {@code ClientFootprintTests} shows what it costs an application to be a client.
 */
@NullMarked
package io.submarine.cluster.integration.endtoend;

import org.jspecify.annotations.NullMarked;
