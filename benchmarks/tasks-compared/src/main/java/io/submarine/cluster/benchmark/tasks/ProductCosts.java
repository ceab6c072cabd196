package io.submarine.cluster.benchmark.tasks;

import java.lang.management.ManagementFactory;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

import com.google.protobuf.InvalidProtocolBufferException;
import io.submarine.cluster.benchmark.client.LatencyHistogram;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import io.submarine.cluster.internal.protocol.Register;
import io.submarine.cluster.internal.protocol.Registration;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.RowContent;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskResult;
import io.submarine.cluster.internal.protocol.Work;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;

/** Measures the costs that only this library has. */
final class ProductCosts {

	private static final TaskKey TYPE = TaskKey.newBuilder().setType("benchmark/empty").build();

	private static final int MAX_CLAIMS = 10_000;

	private ClusterState state = ClusterState.empty("benchmark",
			DefaultLimits.limits().toBuilder().setMaxStoreBytes(4L << 30).build());

	private ProductCosts() {
	}

	/** Returns the smallest of several samples, because a snapshot may be in progress. */
	static long heapBytes() throws InterruptedException {
		long least = Long.MAX_VALUE;
		for (int i = 0; i < 3; i++) {
			Thread.sleep(300);
			ManagementFactory.getMemoryMXBean().gc();
			least = Math.min(least, ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
		}
		return least;
	}

	/** Returns the {@code Work} commands per enqueued task in the recent SQL log. */
	static double workCommands(String url, long sinceMillis) throws SQLException, InvalidProtocolBufferException {
		List<Command> commands = new ArrayList<>();
		try (Connection connection = DriverManager.getConnection(url);
				PreparedStatement query = connection
					.prepareStatement("SELECT content FROM submarine_log WHERE time_ms >= ?")) {
			query.setLong(1, sinceMillis);
			try (ResultSet rows = query.executeQuery()) {
				while (rows.next()) {
					commands.addAll(RowContent.parseFrom(rows.getBytes(1)).getCommandsList());
				}
			}
		}
		return (double) commands.stream().filter(Command::hasWork).count()
				/ commands.stream().filter(Command::hasTaskEdit).count();
	}

	/**
	 * Returns the median time in which a separate state machine applies a command that
	 * ends one run and claims the next task.
	 */
	static double claimMillis(int backlog) {
		return new ProductCosts().measureClaims(backlog);
	}

	private double measureClaims(int backlog) {
		apply(Command.newBuilder().setConfigure(Configure.newBuilder().setFormatLevel(2)));
		apply(Command.newBuilder().setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(9_000)));
		long worker = this.state.leaseIds().iterator().next();
		apply(Command.newBuilder()
			.setRegister(Register.newBuilder().setWorker(worker).addAdded(Registration.newBuilder().setKey(TYPE))));
		for (int i = 0; i < backlog; i++) {
			apply(Command.newBuilder()
				.setTaskEdit(TaskEdit.newBuilder().setKey(TYPE.toBuilder().setId(UUID.randomUUID().toString()))));
		}
		Work.Builder work = Work.newBuilder()
			.setWorker(worker)
			.addCapacities(Work.Capacity.newBuilder().setQueue(TYPE.getType()).setFree(1));
		LatencyHistogram times = new LatencyHistogram();
		for (int i = 0; i < Math.min(backlog, MAX_CLAIMS); i++) {
			long begin = System.nanoTime();
			StoredTask claimed = apply(Command.newBuilder().setWork(work)).getWork().getClaimed(0);
			times.record(System.nanoTime() - begin);
			work.clearResults()
				.addResults(TaskResult.newBuilder().setKey(claimed.getKey()).setToken(claimed.getClaim().getToken()));
		}
		return times.percentile(0.5) / 1e6;
	}

	private Reply apply(Command.Builder command) {
		ClusterStateMachine.Applied applied = ClusterStateMachine.apply(this.state,
				CommandBatch.newBuilder()
					.setTimeMillis(this.state.timeMillis() + 1)
					.addCommands(command.setReservedKeys(true).setOwner(1))
					.build());
		this.state = applied.state();
		Reply reply = applied.replies().get(0);
		if (reply.hasFailure()) {
			throw new IllegalStateException("The state machine has rejected %s with %s".formatted(command, reply));
		}
		return reply;
	}

}
