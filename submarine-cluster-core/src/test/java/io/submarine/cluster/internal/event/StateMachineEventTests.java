package io.submarine.cluster.internal.event;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.StateMachineClient;
import org.junit.jupiter.api.AfterEach;

/** Runs the contract tests directly against the state machine, without a server. */
class StateMachineEventTests extends ClusterEventPublisherContract {

	private final StateMachineClient client = new StateMachineClient();

	@AfterEach
	void stop() {
		this.client.stop();
	}

	@Override
	ClusterClient client() {
		return this.client;
	}

}
