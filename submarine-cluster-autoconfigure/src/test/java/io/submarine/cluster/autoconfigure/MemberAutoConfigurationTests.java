package io.submarine.cluster.autoconfigure;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.member.ClusterMemberCustomizer;
import io.submarine.cluster.member.ClusterMembers;
import io.submarine.cluster.member.MemberEvent;
import io.submarine.cluster.testing.FreePorts;
import io.submarine.cluster.workbench.InterpreterMeta;
import io.submarine.cluster.workbench.InterpreterStart;
import io.submarine.cluster.workbench.InterpreterStarter;
import io.submarine.cluster.workbench.PlacementStrategy;
import io.submarine.cluster.workbench.ServerMeta;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.Order;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

@Tag("server")
@ExtendWith(OutputCaptureExtension.class)
class MemberAutoConfigurationTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	@TempDir
	Path directory;

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class));

	private ApplicationContextRunner server(int port) {
		return this.runner.withPropertyValues("submarine.cluster.data-dir=" + this.directory,
				"submarine.server.addr=127.0.0.1:" + port);
	}

	private ApplicationContextRunner client(int port, String... properties) {
		return this.runner
			.withPropertyValues("submarine.server.addr=127.0.0.1:" + port, "submarine.cluster.role=client")
			.withPropertyValues(properties);
	}

	private static ClusterMember awaitSelf(ApplicationContext context) {
		Cluster cluster = context.getBean(Cluster.class);
		return Awaitility.await().atMost(TIMEOUT).until(() -> cluster.self().orElse(null), (self) -> self != null);
	}

	@Test
	void serverRegistersWithItsAddressAsMemberId() {
		int port = FreePorts.next();
		server(port).withBean(ClusterMemberCustomizer.class, () -> (attributes) -> attributes.put("zone", "a"))
			.withPropertyValues("local.server.port=8081")
			.run((context) -> {
				ClusterMember self = awaitSelf(context);
				assertThat(self.id()).isEqualTo("127.0.0.1:" + port);
				assertThat(self.kind()).isEqualTo(ClusterMember.Kind.SERVER);
				assertThat(self.attributes()).isEqualTo(Map.of("zone", "a"));
				ServerMeta meta = ServerMeta.find(context.getBean(ClusterMembers.class), self.id()).orElseThrow();
				assertThat(meta.submarineServerHost()).isEqualTo("127.0.0.1");
				assertThat(meta.submarineServerPort()).isEqualTo(port);
				assertThat(meta.workbenchServerHost()).isNull();
				assertThat(meta.webServerPort()).isEqualTo(8081);
				assertThat(meta.nodeName()).isNotBlank();
				assertThat(meta.heartbeat()).isNotNull();
			});
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			http://127.0.0.1:8081       | spring.application.name=notes
			http://[::1]:8081           | server.address=::1
			https://127.0.0.1:8081/note | server.ssl.bundle=web, server.servlet.context-path=/note
			http://127.0.0.1:8081/a%20b | server.ssl.enabled=false, server.servlet.context-path=/a b/
			""")
	void memberUriIsDerivedFromTheWebServerProperties(URI uri, String properties) {
		int port = FreePorts.next();
		String[] web = (properties + ",local.server.port=8081").split(", *");
		server(port).withPropertyValues(web).run((server) -> {
			assertThat(awaitSelf(server).uri()).isEqualTo(uri);
			client(port, web).withPropertyValues("submarine.cluster.member.port=9000").run((client) -> {
				assertThat(awaitSelf(client).port()).isEqualTo(9000);
				assertThat(awaitSelf(client).uri()).isEqualTo(uri);
			});
			client(port, "submarine.cluster.member.port=9000")
				.run((client) -> assertThat(awaitSelf(client).uri()).isNull());
		});
	}

	@Test
	void clientRegistersWithItsGroupIdAndDeregistersOnShutdown() {
		int port = FreePorts.next();
		server(port).run((server) -> {
			ClusterMembers directory = server.getBean(ClusterMembers.class);
			client(port, "submarine.interpreter.group-id=python-1", "submarine.cluster.member.port=9000")
				.run((client) -> {
					ClusterMember python = directory.await("python-1", TIMEOUT).orElseThrow();
					assertThat(python.kind()).isEqualTo(ClusterMember.Kind.CLIENT);
					assertThat(python.host()).isEqualTo("127.0.0.1");
					assertThat(python.port()).isEqualTo(9000);
					assertThat(awaitSelf(client)).isEqualTo(python);
				});
			Awaitility.await().atMost(Duration.ofSeconds(5)).until(() -> directory.find("python-1").isEmpty());
		});
	}

	@Test
	void clientWithoutAGroupIdGetsAGeneratedMemberId() {
		int port = FreePorts.next();
		server(port).run((server) -> client(port, "spring.application.name=tool").run((client) -> {
			ClusterMember self = awaitSelf(client);
			assertThat(self.id()).startsWith("tool@").contains(":" + ProcessHandle.current().pid() + "-");
			assertThat(self.port()).isZero();
		}));
	}

	/**
	 * This happens with two containers that use the host network, because both have
	 * process ID 1.
	 */
	@Test
	void clientsWithTheSameApplicationHostAndProcessIdGetDistinctMemberIds() {
		int port = FreePorts.next();
		server(port).run((server) -> client(port).run((first) -> {
			String id = awaitSelf(first).id();
			client(port).run((second) -> {
				assertThat(awaitSelf(second).id()).isNotEqualTo(id);
				Awaitility.await()
					.atMost(TIMEOUT)
					.untilAsserted(() -> assertThat(server.getBean(ClusterMembers.class).list())
						.filteredOn((member) -> member.kind() == ClusterMember.Kind.CLIENT)
						.hasSize(2));
			});
		}));
	}

	@Test
	void restartedContextRegistersWithAHigherIncarnationNumber() {
		server(FreePorts.next()).run((context) -> {
			long first = awaitSelf(context).incarnation();
			context.stop();
			context.start();
			Cluster cluster = context.getBean(Cluster.class);
			Awaitility.await()
				.atMost(TIMEOUT)
				.until(() -> cluster.self().filter((self) -> self.incarnation() > first).isPresent());
		});
	}

	@Test
	void memberRegistrationRunsInTheLastLifecyclePhaseAndIsNotPauseable() {
		server(FreePorts.next()).run((context) -> {
			SmartLifecycle registration = context.getBean("submarine.clusterRegistration", SmartLifecycle.class);
			assertThat(registration.getPhase()).isEqualTo(SmartLifecycle.DEFAULT_PHASE);
			assertThat(registration.isPauseable()).isFalse();
		});
	}

	@Test
	void instanceIsNotAMemberWhenRegistrationIsDisabled() {
		server(FreePorts.next()).withBean(ClusterCustomizer.class, () -> (options) -> options.setRegistered(false))
			.run((context) -> {
				Cluster cluster = context.getBean(Cluster.class);
				assertThat(cluster.self()).isEmpty();
				String id = cluster.server().orElseThrow().address().toString();
				assertThat(cluster.members().await(id, Duration.ofSeconds(1))).isEmpty();
			});
	}

	@Test
	void invalidGroupIdFailsStartup() {
		client(FreePorts.next(), "submarine.interpreter.group-id=a//b")
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.isInstanceOf(ClusterStartException.class)
				.hasMessageContaining("submarine.interpreter.group-id is 'a//b'"));
	}

	@Test
	void listenerReceivesAllMemberEventsEvenIfAnotherListenerThrows(CapturedOutput log) {
		int port = FreePorts.next();
		server(port).withBean(Throwing.class).withBean(Recording.class).run((server) -> {
			awaitSelf(server);
			Recording recording = server.getBean(Recording.class);
			client(port, "submarine.interpreter.group-id=python-1").run((client) -> Awaitility.await()
				.atMost(TIMEOUT)
				.until(() -> recording.seen.contains("JOINED python-1")));
			Awaitility.await().atMost(TIMEOUT).until(() -> recording.seen.contains("LEFT python-1"));
			assertThat(recording.seen).containsExactly("JOINED 127.0.0.1:" + port, "JOINED python-1", "LEFT python-1");
			assertThat(recording.threads).isNotEmpty().noneMatch((thread) -> thread.startsWith("cluster-client-"));
			assertThat(log).containsPattern("ERROR.* failed to handle the event .* JOINED");
		});
	}

	static class Throwing {

		@Order(1)
		@EventListener
		void on(MemberEvent event) {
			throw new IllegalStateException("cannot cope");
		}

	}

	static class Recording {

		final List<String> seen = new CopyOnWriteArrayList<>();

		final List<String> threads = new CopyOnWriteArrayList<>();

		@Order(2)
		@EventListener
		void on(MemberEvent event) {
			this.threads.add(Thread.currentThread().getName());
			this.seen.add(event.kind() + " " + event.member().id());
		}

	}

	@Test
	void interpreterRegistersWithItsFencingTokenAndADuplicateShutsDown() {
		int port = FreePorts.next();
		server(port).run((server) -> {
			awaitSelf(server);
			ClusterLock lock = server.getBean(ClusterLocks.class).acquire("interpreter/python-1");
			String[] arguments = new InterpreterStart("python-1", "127.0.0.1:" + port, lock.key(), lock.token())
				.arguments()
				.stream()
				.map((argument) -> argument.substring(2))
				.toArray(String[]::new);
			client(port, arguments).run((first) -> {
				InterpreterMeta meta = InterpreterMeta.find(first.getBean(ClusterMembers.class), awaitSelf(first).id())
					.orElseThrow();
				assertThat(meta.intpFencing()).isEqualTo(lock.token());
				assertThat(meta.intpServer()).isEqualTo("127.0.0.1:" + port);

				client(port, arguments).run((late) -> {
					ConfigurableApplicationContext application = late.getSourceApplicationContext();
					Awaitility.await().atMost(TIMEOUT).until(() -> !application.isActive());
					assertThat(awaitSelf(first).incarnation()).isPositive();
				});
			});
		});
	}

	@Test
	void primaryAndWorkbenchClustersHaveSeparateMemberLists() {
		int submarine = FreePorts.next();
		int workbench = FreePorts.next();
		server(submarine).withPropertyValues("workbench.server.addr=127.0.0.1:" + workbench).run((context) -> {
			ServerMeta meta = ServerMeta.find(context.getBean(ClusterMembers.class), awaitSelf(context).id())
				.orElseThrow();
			assertThat(meta.submarineServerPort()).isEqualTo(submarine);
			assertThat(meta.workbenchServerPort()).isEqualTo(workbench);
			Cluster other = context.getBean("workbenchCluster", Cluster.class);
			ClusterMember self = other.members().await("127.0.0.1:" + workbench, TIMEOUT).orElseThrow();
			assertThat(self.cluster()).isEqualTo("workbench-server");
			assertThat(other.self()).contains(self);
			assertThat(other.members().list()).hasSize(1);
		});
	}

	@Test
	void customClusterMembersAndClusterLocksBeansReplaceTheDefaults() {
		ClusterMembers own = mock(ClusterMembers.class);
		ClusterLocks locks = mock(ClusterLocks.class);
		server(FreePorts.next()).withBean(ClusterMembers.class, () -> own)
			.withBean(ClusterLocks.class, () -> locks)
			.run((context) -> {
				assertThat(context).hasSingleBean(ClusterMembers.class).hasSingleBean(ClusterLocks.class);
				assertThat(context.getBean(ClusterMembers.class)).isSameAs(own);
			});
	}

	@Test
	void customInterpreterStarterBeanReplacesTheDefault() {
		InterpreterStarter starter = mock(InterpreterStarter.class);
		server(FreePorts.next()).withBean(InterpreterStarter.class, () -> starter)
			.run((context) -> assertThat(context.getBean(InterpreterStarter.class)).isSameAs(starter));
	}

	@Test
	void interpreterStarterUsesACustomPlacementStrategyBean() {
		PlacementStrategy strategy = mock(PlacementStrategy.class);
		given(strategy.rank(any())).willReturn(List.of());
		server(FreePorts.next()).withBean(PlacementStrategy.class, () -> strategy).run((context) -> {
			awaitSelf(context);
			assertThatThrownBy(() -> context.getBean(InterpreterStarter.class).start("g", TIMEOUT, (start) -> {
			})).hasMessageContaining("no server is available");
			assertThat(context.getBean(ClusterServer.class).isRunning()).isTrue();
		});
	}

}
