package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

import io.submarine.cluster.member.ClusterMembers;
import io.submarine.cluster.metadata.ClusterLease;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.metadata.WriteOptions;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.task.TaskExecutor;

import static io.submarine.cluster.autoconfigure.EventMembers.TIMEOUT;
import static io.submarine.cluster.autoconfigure.EventMembers.client;
import static io.submarine.cluster.autoconfigure.EventMembers.server;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies that the cluster remains usable until the last application bean is destroyed.
 */
@Tag("server")
class ClosingApplicationTests {

	@TempDir
	Path directory;

	@Test
	void executorTaskCanStillWriteWhileShutdownAwaitsItsTermination() {
		int port = FreePorts.next();
		server(this.directory, port).run((server) -> {
			client(port, "leaving").withConfiguration(AutoConfigurations.of(TaskExecutionAutoConfiguration.class))
				.withPropertyValues("spring.task.execution.shutdown.await-termination=true",
						"spring.task.execution.shutdown.await-termination-period=30s")
				.withBean(LastStopped.class)
				.run((leaving) -> {
					LastStopped stopped = leaving.getBean(LastStopped.class);
					ClusterMetadataOperations metadata = leaving.getBean(ClusterMetadataOperations.class);
					leaving.getBean(TaskExecutor.class).execute(() -> {
						stopped.await();
						metadata.put("result", 42);
					});
				});
			assertThat(server.getBean(ClusterMetadataOperations.class).get("result", Integer.class)).contains(42);
		});
	}

	@Test
	void closingALeaseDuringBeanDestructionDeletesItsEntryImmediately() {
		int port = FreePorts.next();
		server(this.directory, port).run((server) -> {
			client(port, "leaving").withBean(Lock.class).run((leaving) -> leaving.getBean(Lock.class).take());
			assertThat(server.getBean(ClusterMetadataOperations.class).putIfAbsent("lock", "next")).isTrue();
		});
	}

	@Test
	void beanCreatedBeforeTheClusterCanStillWriteInItsDestroyMethod() {
		int port = FreePorts.next();
		server(this.directory, port).withBean(Farewell.class).run((leaving) -> assertThat(leaving).hasNotFailed());
		server(this.directory, port)
			.run((next) -> assertThat(next.getBean(ClusterMetadataOperations.class).get("farewell", String.class))
				.contains("bye"));
	}

	@Test
	void beanCanAwaitANewMemberInItsDestroyMethod() {
		int port = FreePorts.next();
		CompletableFuture<String> seen = new CompletableFuture<>();
		server(this.directory, port).run((server) -> client(port, "leaving").withBean(Predecessor.class, port, seen)
			.run((leaving) -> assertThat(leaving).hasNotFailed()));
		assertThat(seen).isCompletedWithValue("successor");
	}

	/** A lifecycle bean that stops last, just before bean destruction starts. */
	static class LastStopped implements SmartLifecycle {

		private final CountDownLatch stopped = new CountDownLatch(1);

		void await() {
			try {
				this.stopped.await();
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
			}
		}

		@Override
		public void start() {
		}

		@Override
		public void stop() {
			this.stopped.countDown();
		}

		@Override
		public boolean isRunning() {
			return this.stopped.getCount() > 0;
		}

		@Override
		public int getPhase() {
			return Integer.MIN_VALUE;
		}

	}

	static class Lock implements DisposableBean {

		private final ClusterMetadataOperations metadata;

		private ClusterLease lease;

		Lock(ClusterMetadataOperations metadata) {
			this.metadata = metadata;
		}

		void take() {
			this.lease = this.metadata.leases().hold(Duration.ofMinutes(5));
			this.metadata.put("lock", "mine", WriteOptions.ifAbsent(), WriteOptions.lease(this.lease.id()));
		}

		@Override
		public void destroy() {
			this.lease.close();
		}

	}

	/**
	 * When this bean is destroyed, it starts a successor instance and waits until the
	 * successor is registered as a member.
	 */
	record Predecessor(int port, CompletableFuture<String> seen, ClusterMembers members) implements DisposableBean {

		@Override
		public void destroy() {
			client(this.port, "successor")
				.run((successor) -> this.seen.complete(this.members.await("successor", TIMEOUT).orElseThrow().id()));
		}

	}

	record Farewell(ObjectProvider<ClusterMetadataOperations> metadata) implements DisposableBean {

		@Override
		public void destroy() {
			this.metadata.getObject().put("farewell", "bye");
		}

	}

}
