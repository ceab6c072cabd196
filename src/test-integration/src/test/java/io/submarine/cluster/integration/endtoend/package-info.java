/**
 * Tests the logs, metrics, Actuator endpoint and interpreters of the sample application
 * on three servers. Start reading at {@code SampleClusterTests}. {@code
 * ClientFootprintTests} measures the resources that a client uses.
 */
@NullMarked
package io.submarine.cluster.integration.endtoend;

import org.jspecify.annotations.NullMarked;
