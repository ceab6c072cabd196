/**
 * Runs several instances of an application in the JVM of a test. Start with
 * {@link io.submarine.cluster.test.TestCluster}.
 * <p>
 * Each instance is a separate application context. The test can disconnect an instance,
 * because all of its sockets and all of its access to the cluster's tables pass through
 * one object. A crash disconnects the instance first, so that the other instances cannot
 * observe its shutdown.
 * <p>
 * Start and stop instances from one thread. Any thread can obtain the beans of an
 * instance. An operation that cannot be completed throws an {@link IllegalStateException}
 * that names the instance.
 */
@NullMarked
package io.submarine.cluster.test;

import org.jspecify.annotations.NullMarked;
