package io.submarine.cluster.integration.faults;

import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.submarine.cluster.integration.faults.LockingProcess.Report;
import io.submarine.cluster.integration.processes.AddingMain;
import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.SharedCluster;
import io.submarine.cluster.testing.FreePorts;
import org.h2.tools.Server;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests transactional {@code @ClusterLocked} methods in real processes that share one
 * database.
 */
@ExtendWith(SharedCluster.class)
class LockedTransactionsTests {

	private static final String DATABASE = "mem:stock";

	/** The database lives as long as this connection. */
	private final SingleConnectionDataSource connection = new SingleConnectionDataSource("jdbc:h2:" + DATABASE, true);

	private Server server;

	@BeforeEach
	void startDatabase() throws SQLException {
		this.server = Server.createTcpServer("-tcpPort", String.valueOf(FreePorts.next())).start();
	}

	@AfterEach
	void stopDatabase() {
		this.server.stop();
		this.connection.destroy();
	}

	@Test
	void threeProcessesLoseNoUpdateOfOneRow(ClusterProcesses cluster) throws Exception {
		JdbcClient jdbc = JdbcClient.create(this.connection);
		jdbc.sql("create table stock (item bigint primary key, amount int)").update();
		jdbc.sql("insert into stock values (7, 0)").update();
		List<LockingProcess> all = Stream.generate(() -> start(cluster)).limit(3).toList();

		// Warm up each process with one call, so that all three processes compete in the
		// main run.
		add(all, 1, 1, 1);
		add(all, 333, 332, 332);

		assertThat(jdbc.sql("select amount from stock").query(Integer.class).single()).isEqualTo(1_000);
		List<LockingProcess> turns = LockingProcess.inOrder(all, "added")
			.stream()
			.sorted(Comparator.comparingLong(Report::token))
			.map(Report::by)
			.toList();
		assertThat(turns).hasSize(1_000).containsAll(all);
		long changes = IntStream.range(1, turns.size()).filter((i) -> !turns.get(i).equals(turns.get(i - 1))).count();
		System.out.println("Measured: the lock went to another process " + changes + " times, and was lost "
				+ LockingProcess.inOrder(all, "rejected").size() + " times");
		assertThat(changes).as("changes of the holder, which show that the processes competed").isGreaterThan(10);
	}

	private LockingProcess start(ClusterProcesses cluster) {
		String name = "adding-" + UUID.randomUUID();
		return new LockingProcess(
				cluster.startDatabaseClient(AddingMain.class, name,
						"--database=jdbc:h2:tcp://127.0.0.1:%s/%s".formatted(this.server.getPort(), DATABASE)),
				cluster.clientLog(name));
	}

	private static void add(List<LockingProcess> all, int... times) throws Exception {
		Callable<Integer> updates = () -> {
			all.forEach(LockingProcess::assertAlive);
			return LockingProcess.inOrder(all, "added").size();
		};
		int target = updates.call() + IntStream.of(times).sum();
		for (int i = 0; i < times.length; i++) {
			all.get(i).process().send(Integer.toString(times[i]));
		}
		Progress.awaitCount("updates", target, updates);
	}

}
