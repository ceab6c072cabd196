/**
 * Support for the tests of an application. Spring's test framework loads
 * {@code TestClusterCustomizerFactory} from {@code META-INF/spring.factories}. The
 * factory applies an {@code IsolatedCluster}, so that a test cannot reach the configured
 * servers or their data. Build steps, such as ahead-of-time processing, use the same
 * isolation. {@code MockElections} supports tests that replace the cluster's beans with
 * mocks.
 * <p>
 * These classes run on the thread that starts the application context.
 */
@NullMarked
package io.submarine.cluster.internal.test;

import org.jspecify.annotations.NullMarked;
