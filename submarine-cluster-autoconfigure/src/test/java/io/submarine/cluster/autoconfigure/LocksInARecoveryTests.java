package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.testing.FreePorts;
import io.submarine.cluster.testing.Instances;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/** A recovery releases all locks, including locks whose holders cannot be notified. */
@Tag("server")
class LocksInARecoveryTests {

	private final ServerAddress survivor = new ServerAddress("127.0.0.1", FreePorts.next());

	private final ServerAddress lost = new ServerAddress("127.0.0.1", FreePorts.next());

	@TempDir
	private Path directory;

	@Test
	void recoveryCompletesOnlyAfterTheHolderConsidersItsLockLost() {
		server(this.survivor).run((first) -> server(this.lost).run((second) -> {
			Cluster holder = second.getBean(Cluster.class);
			Instances.await().until(() -> holder.view().status() == ClusterStatus.AVAILABLE);
			ClusterLock lock = holder.locks().tryAcquire("stock", Duration.ofMinutes(1));
			assertThat(lock).isNotNull();
			second.getBean(MonitoredServer.class).stop();
			MonitoredServer server = (MonitoredServer) first.getBean(ClusterServer.class);
			Instances.await()
				.ignoreException(IllegalStateException.class)
				.until(() -> server.recover(List.of(this.lost)).startsWith("The cluster continues"));
			assertThat(lock.isHeld()).isFalse();
		}));
	}

	private ApplicationContextRunner server(ServerAddress self) {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class))
			.withPropertyValues("submarine.server.addr=" + this.survivor + "," + this.lost,
					"submarine.cluster.self=" + self,
					"submarine.cluster.data-dir=" + this.directory.resolve("port-" + self.port()),
					"submarine.cluster.heartbeat-timeout=15s");
	}

}
