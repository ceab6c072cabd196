package io.submarine.cluster.metadata;

import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.store.MetadataTemplates;
import org.junit.jupiter.api.AfterEach;

/** Runs the contract tests directly against the state machine, without a server. */
class StateMachineMetadataTests extends ClusterMetadataOperationsContract {

	private final StateMachineClient client = new StateMachineClient();

	private final ClusterMetadataTemplate metadata = MetadataTemplates.of(this.client);

	@AfterEach
	void stop() {
		this.client.stop();
	}

	@Override
	ClusterMetadataOperations metadata() {
		return this.metadata;
	}

}
