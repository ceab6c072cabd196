package io.submarine.cluster.architecture.wrong.internal.client;

import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.lock.ClusterLocks;

record AsksForOurClass(ClusterLocks locks) {

	boolean byInstanceof() {
		return this.locks instanceof TicketLocks;
	}

	TicketLocks byOf() {
		return TicketLocks.of(this.locks);
	}

}
