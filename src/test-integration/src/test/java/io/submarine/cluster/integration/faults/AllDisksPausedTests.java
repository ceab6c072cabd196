package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.time.Duration;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.lock.ClusterLock;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The disks of all servers pause, as shared storage does. No server can take over from
 * another, so all of them must keep serving reads and renewing leases.
 */
class AllDisksPausedTests extends ClusterUnderLoad {

	/**
	 * How long the pause continues after the stall timeout has passed.
	 */
	private static final Duration PAUSE = Duration.ofSeconds(FaultForm.choose(1, 60));

	@Test
	void readsAndLocksKeepWorkingWhileAllDisksHangAndWritesResumeAfterward() throws IOException {
		this.cluster.awaitVoters(0, 1, 2);
		int leader = this.cluster.leader();
		ClusterLock lock = LockingProcess.locksHere(this.cluster, LockingProcess.LEASE).acquire("held");
		this.client.put("key", "before the pause");
		awaitProgress();
		setDisksHang(true);
		try {
			this.cluster.awaitLogged(leader, "too many servers are waiting for their disks");
			long reads = this.load.history().reads();
			await().during(PAUSE).atMost(PAUSE.plus(ClusterProcesses.LIMIT)).until(lock::isHeld);
			await().atMost(ClusterProcesses.LIMIT).until(() -> this.load.history().reads() > reads);
			assertThat(this.client.withTimeout(ClusterProcesses.LIMIT).get("key", String.class))
				.hasValue("before the pause");
		}
		finally {
			setDisksHang(false);
		}
		long begin = System.nanoTime();
		this.client.withTimeout(ClusterProcesses.LIMIT).put("key", "after the pause");
		DocumentedTime.RETURN_OF_QUORUM.assertKept("a write after the disks resumed", begin, System.nanoTime());
		assertThat(lock.isHeld()).isTrue();
		assertThat(logs()).doesNotContain("has closed its cluster port");
	}

	private void setDisksHang(boolean hang) throws IOException {
		for (int server = 0; server < 3; server++) {
			this.cluster.faults(server).setDiskHangs(hang);
		}
	}

}
