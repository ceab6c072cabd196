/**
 * Three servers of the sample, as operators and users meet them: log, metrics, actuator
 * endpoint and interpreters. Start at {@code SampleClusterTests}.
 */
@NullMarked
package io.submarine.cluster.integration.endtoend;

import org.jspecify.annotations.NullMarked;
