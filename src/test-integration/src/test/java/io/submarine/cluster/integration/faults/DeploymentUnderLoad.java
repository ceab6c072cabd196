package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.util.stream.IntStream;

import io.submarine.cluster.integration.processes.Deployment;
import io.submarine.cluster.integration.processes.InstanceMain;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Gives each test instances under a DNS name, and a client that writes and reads all the
 * time. After the test, no acknowledged write may be lost, and no read stale.
 */
abstract class DeploymentUnderLoad {

	static final String EPHEMERAL = "submarine.cluster.ephemeral=true";

	@RegisterExtension
	final Deployment deployment = new Deployment();

	ClusterMetadataTemplate client;

	private @Nullable Workload load;

	/** Starts the instances from 1 to this number together, and the load. */
	void begin(int instances, String... properties) {
		this.deployment.set(properties);
		add(range(1, instances));
		this.deployment.awaitVoters(Math.min(instances, 3));
		this.client = this.deployment.client();
		this.load = new Workload().start(this.client, 2, 2);
		awaitProgress();
	}

	static int[] range(int first, int last) {
		return IntStream.rangeClosed(first, last).toArray();
	}

	void add(int... instances) {
		this.deployment.start(instances);
		this.deployment.awaitReady(instances);
	}

	void remove(int... instances) {
		this.deployment.terminate(instances);
		this.deployment.awaitEnd(instances);
		awaitProgress();
	}

	void awaitProgress() {
		if (this.load != null) {
			this.load.awaitProgress(20);
		}
	}

	/**
	 * No instance has lost its lock, or seen a write fail, or stopped without a
	 * successor.
	 */
	void assertUndisturbed() throws IOException {
		assertThat(this.deployment.logged(InstanceMain.DISTURBED)).isEmpty();
		assertThat(this.deployment.logged("no other instance took over")).isEmpty();
	}

	/** Also called before a test gives up data. */
	@AfterEach
	void checkHistory() throws InterruptedException {
		if (this.load != null) {
			try {
				awaitProgress();
			}
			finally {
				this.load.end();
			}
			this.load.check(this.client);
			this.load = null;
		}
	}

}
