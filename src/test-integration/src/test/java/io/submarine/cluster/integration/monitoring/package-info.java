/** Tests the cluster with real monitoring tools, which the tests start locally. */
@NullMarked
package io.submarine.cluster.integration.monitoring;

import org.jspecify.annotations.NullMarked;
