package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ClusterMember.State;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.testing.FreePorts;
import io.submarine.cluster.workbench.InterpreterStarter;
import io.submarine.cluster.workbench.ServerMeta;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.SmartLifecycle;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

/** Tests draining, which takes an instance out of service without shutting it down. */
@Tag("server")
class DrainTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	@TempDir
	Path directory;

	private ApplicationContextRunner server() {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class))
			.withPropertyValues("submarine.cluster.data-dir=" + this.directory);
	}

	private static ClusterMember awaitSelf(Cluster cluster) {
		return await().atMost(TIMEOUT).until(() -> cluster.self().orElse(null), (self) -> self != null);
	}

	private static ClusterMember awaitSelf(Cluster cluster, State state) {
		return await().atMost(TIMEOUT)
			.until(() -> cluster.self().orElse(null), (self) -> self != null && self.state() == state);
	}

	@Test
	void drainedServerIsListedAsDrainingAndStartsNoInterpretersButStillServesData() {
		server().run((context) -> {
			Cluster cluster = context.getBean(Cluster.class);
			InterpreterStarter starter = context.getBean(InterpreterStarter.class);
			ClusterMetadataOperations metadata = context.getBean(ClusterMetadataOperations.class);
			long first = awaitSelf(cluster).incarnation();
			assertThat(starter.loads()).hasSize(1);
			cluster.drain(ChronoUnit.FOREVER.getDuration());
			assertThat(cluster.isDrained()).isTrue();
			assertThat(awaitSelf(cluster, State.DRAINING).incarnation()).isEqualTo(first);
			assertThat(ServerMeta.find(cluster.members(), awaitSelf(cluster).id()).orElseThrow().status())
				.isEqualTo(State.DRAINING);
			assertThat(starter.loads()).isEmpty();
			assertThatNotApplied(Reason.SERVER_UNAVAILABLE)
				.isThrownBy(() -> starter.start("group", TIMEOUT, (start) -> {
				}));
			assertThat(context.getBean(MonitoredServer.class).avoidsLeadership()).isTrue();
			metadata.put("k", "v");
			assertThat(metadata.get("k", String.class)).contains("v");
			cluster.undrain();
			assertThat(cluster.isDrained()).isFalse();
			assertThat(awaitSelf(cluster, State.UP).incarnation()).isEqualTo(first);
			assertThat(starter.loads()).hasSize(1);
			assertThat(context.getBean(MonitoredServer.class).avoidsLeadership()).isFalse();
		});
	}

	@Test
	void instanceThatIsDrainedDuringStartupStaysDrained() {
		server().withBean(EarlyDrain.class).run((context) -> {
			Cluster cluster = context.getBean(Cluster.class);
			assertThat(cluster.isDrained()).isTrue();
			assertThat(awaitSelf(cluster).state()).isEqualTo(State.DRAINING);
			cluster.undrain();
			awaitSelf(cluster, State.UP);
			assertThat(context.getBean(MonitoredServer.class).avoidsLeadership()).isFalse();
		});
	}

	@Test
	void restartingTheContextClearsTheDrainedState() {
		server().run((context) -> {
			Cluster cluster = context.getBean(Cluster.class);
			awaitSelf(cluster);
			cluster.drain(Duration.ofMillis(100));
			context.stop();
			assertThatIllegalStateException().isThrownBy(() -> cluster.drain(Duration.ofMillis(100)));
			context.start();
			assertThat(cluster.isDrained()).isFalse();
			awaitSelf(cluster, State.UP);
		});
	}

	@Test
	void undrainDoesNotRegisterAMemberWhenRegistrationIsDisabled() {
		server().withBean(ClusterCustomizer.class, () -> (options) -> options.setRegistered(false)).run((context) -> {
			Cluster cluster = context.getBean(Cluster.class);
			cluster.drain(Duration.ofMillis(100));
			cluster.undrain();
			String id = cluster.server().orElseThrow().address().toString();
			assertThat(cluster.members().await(id, Duration.ofSeconds(1))).isEmpty();
		});
	}

	@Test
	void drainingTheWorkbenchClusterDoesNotDrainThePrimaryCluster() {
		server()
			.withPropertyValues("submarine.server.addr=127.0.0.1:" + FreePorts.next(),
					"workbench.server.addr=127.0.0.1:" + FreePorts.next())
			.run((context) -> {
				Cluster submarine = context.getBean(Cluster.class);
				Cluster workbench = context.getBean("workbenchCluster", Cluster.class);
				awaitSelf(workbench);
				workbench.drain(Duration.ofMillis(100));
				assertThat(workbench.isDrained()).isTrue();
				assertThat(submarine.isDrained()).isFalse();
				awaitSelf(workbench, State.DRAINING);
				assertThat(awaitSelf(submarine).state()).isEqualTo(State.UP);
			});
	}

	/** Drains the instance after its server has started, and before it registers. */
	record EarlyDrain(Cluster cluster) implements SmartLifecycle {

		@Override
		public void start() {
			this.cluster.drain(Duration.ofMillis(100));
		}

		@Override
		public void stop() {
		}

		@Override
		public boolean isRunning() {
			return false;
		}

		@Override
		public int getPhase() {
			return 0;
		}

	}

}
