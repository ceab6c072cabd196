package io.submarine.cluster.architecture.wrong.internal.client;

import java.util.stream.Stream;

import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.lock.ClusterLocks;

record AsksForOurClass(ClusterLocks locks) {

	boolean byInstanceof() {
		return this.locks instanceof TicketLocks;
	}

	boolean byIsInstance() {
		return Stream.of(this.locks).anyMatch(TicketLocks.class::isInstance);
	}

}
