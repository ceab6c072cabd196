package io.submarine.cluster.testing;

import io.submarine.cluster.lock.ClusterLocked;

/** A subclass in another package cannot override its locked method. */
public class PackagePrivateLock {

	@ClusterLocked(name = "a")
	void work() {
	}

}
