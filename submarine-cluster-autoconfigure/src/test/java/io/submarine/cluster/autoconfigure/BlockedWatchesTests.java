package io.submarine.cluster.autoconfigure;

import java.util.concurrent.Semaphore;

import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.testing.InBothModes;
import io.submarine.cluster.testing.Instances;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static io.submarine.cluster.testing.Instances.await;

@Tag("server")
@InBothModes
class BlockedWatchesTests {

	private static final int WATCHES = 20;

	@RegisterExtension
	final Instances instances = new Instances();

	@Test
	void eachListenerIsCalledWhileTheOthersAreBlocked() {
		ClusterMetadataTemplate metadata = this.instances.start().getBean(ClusterMetadataTemplate.class);
		Semaphore gate = new Semaphore(0);
		for (int i = 0; i < WATCHES; i++) {
			metadata.watch("key", String.class, (change) -> gate.acquireUninterruptibly());
		}
		try {
			metadata.put("key", "x");
			await().until(gate::getQueueLength, (blocked) -> blocked == WATCHES);
		}
		finally {
			gate.release(WATCHES);
		}
	}

}
