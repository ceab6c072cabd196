package io.submarine.cluster.autoconfigure;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.autoconfigure.events.AnnotatedEvent;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.internal.event.ClusterEventListeners;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties;
import io.submarine.cluster.internal.setup.PropertyBinder;
import io.submarine.cluster.member.ClusterMembers;
import io.submarine.cluster.metadata.AsyncClusterMetadataOperations;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.MetadataSerializer;
import io.submarine.cluster.testing.FreePorts;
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
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import org.springframework.util.FileSystemUtils;
import org.springframework.util.StringUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

@Tag("server")
class ClusterAutoConfigurationTests {

	private static final String THREE = "submarine.server.addr=233.252.0.1, 233.252.0.2, 233.252.0.3";

	@TempDir
	Path directory;

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class, RaftNodeAutoConfiguration.class));

	@Test
	void applicationWithoutAServerListRunsAsASingleInstanceCluster() {
		runInDirectory().run((context) -> {
			assertThat(context).hasSingleBean(ClusterServer.class)
				.hasSingleBean(Node.class)
				.hasSingleBean(Cluster.class)
				.hasSingleBean(ClusterMetadataTemplate.class);
			ClusterServer server = context.getBean(ClusterServer.class);
			assertThat(server.address().host()).isEqualTo("127.0.0.1");
			assertThat(server.address().port()).isPositive();
			ClusterMetadataOperations metadata = context.getBean(ClusterMetadataOperations.class);
			metadata.put("greeting", List.of("hello", "world"));
			assertThat(metadata.get("greeting", String[].class).orElseThrow()).containsExactly("hello", "world");
			assertThat(context.getBean(Node.class).isLeader()).isTrue();
		});
	}

	@Test
	void entriesSurviveARestart() {
		runInDirectory().run((context) -> context.getBean(ClusterMetadataOperations.class).put("kept", 1));
		runInDirectory()
			.run((context) -> assertThat(context.getBean(ClusterMetadataOperations.class).get("kept", Integer.class))
				.contains(1));
		assertThat(this.directory.resolve("submarine-server")).isDirectory();
	}

	@Test
	void entriesAndWatchesSurviveStoppingAndRestartingTheContext() {
		runInDirectory().run((context) -> {
			ClusterMetadataOperations metadata = context.getBean(ClusterMetadataOperations.class);
			metadata.put("kept", 1);
			List<Integer> seen = new CopyOnWriteArrayList<>();
			metadata.watch("kept", Integer.class, (change) -> seen.add(change.value().orElseThrow()));
			context.stop();
			assertThat(context.getBean(ClusterServer.class).isRunning()).isFalse();
			assertThat(context.getBean(Cluster.class).status()).isEqualTo(ClusterStatus.STOPPED);
			context.start();
			assertThat(metadata.get("kept", Integer.class)).contains(1);
			metadata.put("kept", 2);
			Awaitility.await().until(() -> seen.contains(2));
			assertThat(seen).containsExactly(1, 2);
		});
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void startingAWatchAfterTheContextIsClosedLogsAWarning(CapturedOutput output) {
		runInDirectory().run((context) -> {
			ClusterMetadataOperations metadata = context.getBean(ClusterMetadataOperations.class);
			context.close();
			metadata.watch("late/", Integer.class, (change) -> {
			});
			assertThat(output).containsPattern("No changes will be delivered for .*late/.* is stopped or closed");
		});
	}

	@Test
	void secondUnconfiguredContextOfAnApplicationFailsToStart() {
		inHome("shop").run((first) -> {
			inHome("shop").run((second) -> assertThat(second).getFailure()
				.rootCause()
				.hasMessageContainingAll("Another instance of this application", "submarine.server.addr"));
			first.getBean(ClusterMetadataOperations.class).put("whose", "first");
		});
	}

	@Test
	void cloudPlatformRequiresAnAddressOrTheStatementThatThereIsOneInstance() {
		runInDirectory().run((context) -> context.getBean(ClusterMetadataOperations.class).put("kept", 1));
		runInDirectory("spring.main.cloud-platform=heroku").run((context) -> assertThat(context).getFailure()
			.rootCause()
			.hasMessageContainingAll("submarine.server.addr is not set", "HEROKU"));
		for (String property : List.of("submarine.server.addr=single-instance", "spring.main.cloud-platform=none")) {
			runInDirectory("spring.main.cloud-platform=heroku", property).run(
					(context) -> assertThat(context.getBean(ClusterMetadataOperations.class).get("kept", Integer.class))
						.contains(1));
		}
	}

	/** Simulates a WAR file that is deployed twice. */
	@Test
	void sameApplicationInASecondClassLoaderFailsToStart() {
		inHome("shop").run((first) -> {
			assertThat(first).hasNotFailed();
			List<URL> classPath = new ArrayList<>();
			for (String entry : StringUtils.delimitedListToStringArray(System.getProperty("java.class.path"),
					File.pathSeparator)) {
				classPath.add(Path.of(entry).toUri().toURL());
			}
			ClassLoader own = Thread.currentThread().getContextClassLoader();
			try (URLClassLoader loader = new URLClassLoader(classPath.toArray(URL[]::new),
					ClassLoader.getPlatformClassLoader())) {
				Thread.currentThread().setContextClassLoader(loader);
				Object copy = loader.loadClass(Copy.class.getName()).getDeclaredConstructor().newInstance();
				assertThat(((Callable<?>) copy).call()).asString().contains("Another instance of this application");
			}
			finally {
				Thread.currentThread().setContextClassLoader(own);
			}
		});
	}

	/** Starts the application "shop" and returns why it has failed. */
	public static class Copy implements Callable<String> {

		@Override
		public String call() {
			AtomicReference<String> found = new AtomicReference<>();
			new ClusterAutoConfigurationTests().runner.withPropertyValues("spring.application.name=shop")
				.run((context) -> found.set(String.valueOf(context.getStartupFailure())));
			return found.get();
		}

	}

	@ParameterizedTest
	@CsvSource({ "\u8ba2\u5355, \u652f\u4ed8", "my app, my_app", "my_app, my app" })
	void applicationsOfDifferentNamesDoNotSeeEachOthersData(String one, String other) {
		inHome(one).run((context) -> context.getBean(ClusterMetadataOperations.class).put("secret", one));
		inHome(other)
			.run((context) -> assertThat(context.getBean(ClusterMetadataOperations.class).get("secret", String.class))
				.isEmpty());
		inHome(one)
			.run((context) -> assertThat(context.getBean(ClusterMetadataOperations.class).get("secret", String.class))
				.contains(one));
	}

	private ApplicationContextRunner inHome(String application) {
		return this.runner.withSystemProperties("user.home=" + this.directory)
			.withPropertyValues("spring.application.name=" + application);
	}

	@Test
	void dataDirectoryCreatedByAnEarlierVersionIsReused() throws IOException {
		Path earlier = Files
			.createDirectories(this.directory.resolve(".submarine-cluster/submarine-server/embedded-my_app"));
		inHome("my app").run((context) -> assertThat(earlier.resolve("log")).isDirectory());
	}

	@Test
	void dataDirectoryWithAnEmptyOwnerFileIsReused() throws IOException {
		inHome("shop").run((context) -> context.getBean(ClusterMetadataOperations.class).put("kept", 1));
		Path owner = this.directory.resolve(".submarine-cluster/submarine-server/embedded-shop/application");
		Files.writeString(owner, "");
		inHome("shop")
			.run((context) -> assertThat(context.getBean(ClusterMetadataOperations.class).get("kept", Integer.class))
				.contains(1));
		assertThat(owner).hasContent("shop");
	}

	@Test
	void applicationKeepsItsDataWhenASimilarlyNamedApplicationsDirectoryIsDeleted() throws IOException {
		inHome("my app").run((context) -> assertThat(context).hasNotFailed());
		inHome("my_app").run((context) -> context.getBean(ClusterMetadataOperations.class).put("kept", 1));
		FileSystemUtils
			.deleteRecursively(this.directory.resolve(".submarine-cluster/submarine-server/embedded-my_app"));
		inHome("my_app")
			.run((context) -> assertThat(context.getBean(ClusterMetadataOperations.class).get("kept", Integer.class))
				.contains(1));
	}

	@Test
	void instanceThatIsNotInTheServerListStartsAsAClient() {
		this.runner.withPropertyValues(THREE).run((context) -> {
			assertThat(context).hasNotFailed()
				.doesNotHaveBean(ClusterServer.class)
				.doesNotHaveBean(Node.class)
				.hasSingleBean(ClusterMetadataTemplate.class);
			assertThat(context.getBean(Cluster.class).status()).isEqualTo(ClusterStatus.STARTING);
		});
	}

	@Test
	void startupFailsIfAnInstanceWithTheServerRoleIsNotInTheServerList() {
		this.runner.withPropertyValues(THREE, "submarine.cluster.role=server")
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.isInstanceOf(ClusterStartException.class)
				.hasMessageContaining("233.252.0.1:6060")
				.hasMessageContaining("127.0.0.1"));
	}

	@Test
	void malformedServerAddressFailsStartup() {
		this.runner.withPropertyValues("submarine.server.addr=10.0.0.1:sixty")
			.run((context) -> assertThat(context).getFailure().rootCause().hasMessageContaining("sixty"));
	}

	@Test
	void outOfRangePropertyFailsStartup() {
		runInDirectory("submarine.cluster.metadata.max-value-size=2MB")
			.run((context) -> assertThat(context).getFailure()
				.hasRootCauseInstanceOf(IllegalArgumentException.class)
				.rootCause()
				.hasMessageContaining("metadata.max-value-size is 2097152B, but must not exceed 1048576B"));
		runInDirectory("submarine.cluster.election-timeout=1ms")
			.run((context) -> assertThat(context).getFailure().rootCause().hasMessageContaining("election timeout"));
	}

	@Test
	void noClusterBeansAreCreatedWhenTheClusterIsDisabled() {
		this.runner.withPropertyValues("submarine.cluster.enabled=false")
			.run((context) -> assertThat(context).hasNotFailed()
				.doesNotHaveBean(ClusterServer.class)
				.doesNotHaveBean(Cluster.class)
				.doesNotHaveBean(ClusterMetadataOperations.class));
	}

	@Test
	void configuredMaxValueSizeIsEnforced() {
		runInDirectory("submarine.cluster.metadata.max-value-size=10B").run((context) -> {
			ClusterMetadataOperations metadata = context.getBean(ClusterMetadataOperations.class);
			Awaitility.await()
				.untilAsserted(() -> assertThatThrownBy(() -> metadata.put("k", "more than ten bytes"))
					.hasMessageContaining("submarine.cluster.metadata.max-value-size"));
		});
	}

	@Test
	void customizersOverrideJRaftOptionsInBeanOrder() {
		runInDirectory().withUserConfiguration(Customizers.class).run((context) -> {
			assertThat(context.getBean(Node.class).getOptions().getElectionTimeoutMs()).isEqualTo(444);
			assertThat(context.getBean(Node.class).getOptions().getRaftOptions().getMaxEntriesSize()).isEqualTo(77);
		});
	}

	@Test
	void clusterLifecycleStartsInAnEarlyPhaseAndIsNotPauseable() {
		runInDirectory().run((context) -> {
			SmartLifecycle lifecycle = context.getBean("submarine.clusterLifecycle", SmartLifecycle.class);
			assertThat(lifecycle.getPhase()).isLessThan(0).isLessThan(ExecutorConfigurationSupport.DEFAULT_PHASE);
			assertThat(lifecycle.isPauseable()).isFalse();
			assertThat(lifecycle.isAutoStartup()).isTrue();
		});
	}

	/** Spring's test framework pauses the contexts that it caches for later tests. */
	@Test
	void serverKeepsRunningWhileTheContextIsPaused() {
		runInDirectory().run((context) -> {
			ClusterMetadataOperations metadata = context.getBean(ClusterMetadataOperations.class);
			metadata.put("before", 1);
			context.getSourceApplicationContext(ConfigurableApplicationContext.class).pause();
			assertThat(context.getBean(ClusterServer.class).isRunning()).isTrue();
			assertThat(metadata.get("before", Integer.class)).contains(1);
			context.getSourceApplicationContext(ConfigurableApplicationContext.class).restart();
			metadata.put("after", 2);
		});
	}

	@Test
	void customizerThatChangesTheStateMachineTheStorageOrThePeersFailsTheStartup() {
		List<Consumer<NodeOptions>> changes = List.of((node) -> node.setFsm(null),
				(node) -> node.setLogUri(this.directory.resolve("elsewhere").toString()),
				(node) -> node.getInitialConf().addPeer(new PeerId("127.0.0.1", 1)));
		for (Consumer<NodeOptions> change : changes) {
			runInDirectory().withBean(ClusterCustomizer.class, () -> (cluster) -> cluster.customizeNode(change))
				.run((context) -> assertThat(context).getFailure()
					.hasStackTraceContaining("a ClusterCustomizer must not change"));
		}
	}

	@Test
	void jraftMetricsAreCollectedOnlyIfACustomizerEnablesThem() {
		runInDirectory()
			.withBean(ClusterCustomizer.class,
					() -> (cluster) -> cluster.customizeNode((node) -> node.setEnableMetrics(true)))

			.run((context) -> {
				context.getBean(ClusterMetadataOperations.class).put("k", 1);
				assertThat(context.getBean(Node.class).getNodeMetrics().getMetricRegistry().getNames())
					.contains("append-logs");
			});
		runInDirectory()
			.run((context) -> assertThat(context.getBean(Node.class).getNodeMetrics().getMetricRegistry()).isNull());
	}

	@Test
	void customMetadataOperationsBeanReplacesTheTemplate() {
		runInDirectory().withBean(ClusterMetadataOperations.class, () -> mock(ClusterMetadataOperations.class))
			.withBean(AsyncClusterMetadataOperations.class, () -> mock(AsyncClusterMetadataOperations.class))
			.run((context) -> assertThat(context).hasSingleBean(ClusterMetadataOperations.class)
				.doesNotHaveBean(ClusterMetadataTemplate.class));
	}

	@Test
	void customSerializerBeanReplacesTheDefaultSerializer() {
		MetadataSerializer own = mock(MetadataSerializer.class);
		given(own.serialize("x")).willReturn(new byte[] { 7 });
		runInDirectory().withBean(MetadataSerializer.class, () -> own).run((context) -> {
			ClusterMetadataOperations metadata = context.getBean(ClusterMetadataOperations.class);
			metadata.put("k", "x");
			assertThat(metadata.get("k", byte[].class).orElseThrow()).containsExactly(7);
		});
	}

	/** An application's tests may define a mock cluster in this way. */
	@Test
	void customClusterBeanReplacesTheAutoConfiguredCluster() {
		Cluster own = mock(Cluster.class);
		ClusterMembers members = mock(ClusterMembers.class);
		given(own.members()).willReturn(members);
		this.runner.withBean(Cluster.class, () -> own).withBean(Listening.class).run((context) -> {
			assertThat(context).hasNotFailed().hasSingleBean(Cluster.class).doesNotHaveBean(Node.class);
			assertThat(context.getBean(ClusterMembers.class)).isSameAs(members);
		});
	}

	@Test
	void workbenchClusterDoesNotBecomeTheDefaultWhenThePrimaryClusterIsMocked() {
		Cluster own = mock(Cluster.class);
		this.runner.withBean(Cluster.class, () -> own, (definition) -> definition.setPrimary(true))
			.withBean(Listening.class)
			.withPropertyValues("workbench.server.addr=127.0.0.1:" + FreePorts.next(), "workbench.cluster.role=client")
			.run((context) -> {
				Cluster second = context.getBean("workbenchCluster", Cluster.class);
				assertThat(context.getBean(ClusterEventListeners.class).ids()).isEmpty();
				assertThat(ClusterParts.findServices(own, context.getBeanProvider(ClusterInstance.class))).isEmpty();
				assertThat(ClusterParts.findServices(second, context.getBeanProvider(ClusterInstance.class)))
					.map(Services::locks)
					.get()
					.isSameAs(second.locks());
			});
	}

	static class Listening {

		@ClusterEventListener
		void on(AnnotatedEvent event) {
		}

	}

	@Test
	void closingAChildContextLeavesTheParentsClusterRunning() {
		runInDirectory().run((parent) -> {
			this.runner.withParent(parent).run((child) -> {
				assertThat(child).hasNotFailed();
				child.getBean(ClusterMetadataOperations.class).put("from", "child");
			});
			assertThat(parent.getBean(Cluster.class).status()).isEqualTo(ClusterStatus.AVAILABLE);
			assertThat(parent.getBean(ClusterMetadataOperations.class).get("from", String.class)).contains("child");
		});
	}

	@Test
	void workbenchClusterIsANamedBeanWithDataSeparateFromThePrimaryCluster() {
		withBothClusters().run((context) -> {
			assertThat(context).hasNotFailed();
			Cluster submarine = context.getBean(Cluster.class);
			Cluster workbench = context.getBean("workbenchCluster", Cluster.class);
			submarine.metadata().put("whose", "submarine");
			workbench.metadata().put("whose", "workbench");
			assertThat(context.getBean(ClusterMetadataOperations.class).get("whose", String.class))
				.contains("submarine");
			assertThat(workbench.metadata().get("whose", String.class)).contains("workbench");
			assertThat(workbench.events().publish(new AnnotatedEvent("x")).revision()).isPositive();
			assertThat(context.getBean(ClusterServer.class).cluster()).isEqualTo("submarine-server");
			assertThat(workbench.server().orElseThrow().cluster()).isEqualTo("workbench-server");
		});
	}

	@Test
	void workbenchClusterInheritsUnsetPropertiesFromThePrimaryCluster() {
		withBothClusters()
			.withPropertyValues("submarine.cluster.operation-timeout=7s", "submarine.cluster.metadata.max-leases=777")
			.run((context) -> {
				ClusterProperties workbench = PropertyBinder.bind(ClusterName.WORKBENCH, context.getEnvironment());
				assertThat(workbench.operationTimeout()).isEqualTo(Duration.ofSeconds(7));
				assertThat(workbench.metadata().maxLeases()).isEqualTo(777);
				assertThat(PropertyBinder.bind(ClusterName.SUBMARINE, context.getEnvironment()).operationTimeout())
					.isEqualTo(Duration.ofSeconds(7));
			});
	}

	@Test
	void workbenchClusterDoesNotInheritTheRestoreFromProperty() {
		MockEnvironment environment = new MockEnvironment().withProperty("submarine.cluster.restore-from", "/a.backup");
		assertThat(PropertyBinder.bind(ClusterName.SUBMARINE, environment).restoreFrom())
			.isEqualTo(Path.of("/a.backup"));
		assertThat(PropertyBinder.bind(ClusterName.WORKBENCH, environment).restoreFrom()).isNull();
		environment.setProperty("workbench.cluster.restore-from", "/b.backup");
		assertThat(PropertyBinder.bind(ClusterName.WORKBENCH, environment).restoreFrom())
			.isEqualTo(Path.of("/b.backup"));
	}

	@Test
	void emptyRestoreFromPropertyIsTreatedAsUnset() {
		MockEnvironment environment = new MockEnvironment().withProperty("submarine.cluster.restore-from", "");
		assertThat(PropertyBinder.bind(ClusterName.SUBMARINE, environment).restoreFrom()).isNull();
	}

	@Test
	void workbenchClusterIsTheDefaultWhenOnlyItsAddressIsConfigured() {
		runInDirectory("workbench.server.addr=127.0.0.1:" + FreePorts.next()).run((context) -> {
			assertThat(context).hasNotFailed().hasSingleBean(ClusterMetadataTemplate.class);
			assertThat(context.getBean(Cluster.class).name()).isEqualTo("workbench-server");
		});
	}

	@Test
	void workbenchClusterDoesNotInheritTheSelfProperty() {
		int submarine = FreePorts.next();
		int workbench = FreePorts.next();
		runInDirectory("host=127.0.0.1", "submarine.server.addr=127.0.0.1:" + submarine,
				"submarine.cluster.self=${host}:" + submarine, "workbench.server.addr=127.0.0.1:" + workbench)
			.run((context) -> assertThat(
					context.getBean("workbenchCluster", Cluster.class).server().orElseThrow().address().port())
				.isEqualTo(workbench));
	}

	private ApplicationContextRunner withBothClusters() {
		return runInDirectory("submarine.server.addr=127.0.0.1:" + FreePorts.next(),
				"workbench.server.addr=127.0.0.1:" + FreePorts.next());
	}

	private ApplicationContextRunner runInDirectory(String... properties) {
		return this.runner.withPropertyValues("submarine.cluster.data-dir=" + this.directory)
			.withPropertyValues(properties);
	}

	@Configuration(proxyBeanMethods = false)
	static class Customizers {

		@Bean
		@Order(2)
		ClusterCustomizer last() {
			return (cluster) -> cluster
				.customizeNode((node) -> node.setElectionTimeoutMs(node.getElectionTimeoutMs() + 4));
		}

		@Bean
		@Order(1)
		ClusterCustomizer first() {
			return (cluster) -> cluster.customizeNode((node) -> node.setElectionTimeoutMs(440));
		}

		@Bean
		ClusterCustomizer raft() {
			return (cluster) -> cluster.customizeRaft((raft) -> raft.setMaxEntriesSize(77));
		}

	}

}
