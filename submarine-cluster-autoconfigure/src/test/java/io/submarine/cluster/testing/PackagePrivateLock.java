package io.submarine.cluster.testing;

import io.submarine.cluster.lock.ClusterLocked;

/**
 * Declares a package-private locked method, which a subclass in another package cannot
 * override.
 */
public class PackagePrivateLock {

	@ClusterLocked(name = "a")
	void work() {
	}

}
