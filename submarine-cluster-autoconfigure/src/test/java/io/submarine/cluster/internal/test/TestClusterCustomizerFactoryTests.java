package io.submarine.cluster.internal.test;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.autoconfigure.ClusterAutoConfiguration;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.DeadLetter;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Mockito;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the isolated cluster that an application's tests receive. The contexts are loaded
 * through Spring's test framework, as a test runner would load them.
 */
@Tag("server")
class TestClusterCustomizerFactoryTests {

	@AfterEach
	void clear() {
		System.clearProperty("submarine.server.addr");
		System.clearProperty("workbench.server.addr");
		System.clearProperty("submarine.cluster.security.secret");
	}

	@Test
	void eachTestContextGetsAnEmptyClusterAndIgnoresTheConfiguredServers() throws Exception {
		System.setProperty("submarine.server.addr", "233.252.0.1:6060, 233.252.0.2:6060, 233.252.0.3:6060");
		for (int run = 1; run <= 2; run++) {
			TestContext test = new TestContextManager(UsersTests.class).getTestContext();
			ApplicationContext context = test.getApplicationContext();
			assertThat(countVisit(context.getBean(ClusterMetadataOperations.class))).isEqualTo(1);
			Path folder = Path.of(context.getEnvironment().getRequiredProperty("submarine.cluster.data-dir"));
			assertThat(folder).isDirectory();
			test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
			assertThat(folder).doesNotExist();
		}
	}

	private static int countVisit(ClusterMetadataOperations metadata) {
		return metadata.update("visits", Integer.class, (visits) -> (visits != null) ? visits + 1 : 1).value();
	}

	@ParameterizedTest
	@ValueSource(classes = { UsersTests.class, TestsWithServers.class })
	void testContextGetsPrimaryAndWorkbenchClustersWhenBothAreConfigured(Class<?> tests) throws Exception {
		System.setProperty("submarine.server.addr", "${UNKNOWN_HERE}");
		System.setProperty("submarine.cluster.security.secret", "${UNKNOWN_HERE}");
		System.setProperty("workbench.server.addr", "233.252.0.1:6060");
		TestContext test = new TestContextManager(tests).getTestContext();
		ApplicationContext context = test.getApplicationContext();
		assertThat(context.getBean(Cluster.class).name()).isEqualTo("submarine-server");
		assertThat(countVisit(context.getBean(ClusterMetadataOperations.class))).isEqualTo(1);
		assertThat(countVisit(context.getBean("workbenchCluster", Cluster.class).metadata())).isEqualTo(1);
		test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
	}

	@Test
	void testContextGetsOnlyTheWorkbenchClusterWhenNoOtherIsConfigured() throws Exception {
		System.setProperty("workbench.server.addr", "233.252.0.1:6060");
		TestContext test = new TestContextManager(UsersTests.class).getTestContext();
		assertThat(test.getApplicationContext().getBeanProvider(Cluster.class).stream()).extracting(Cluster::name)
			.containsExactly("workbench-server");
		test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
	}

	@ParameterizedTest
	@CsvSource({ "security.secret-file, /run/secrets/cluster", "security.ssl.bundle, cluster",
			"security.ssl.server-names, a.example", "security.mode, mtls", "security.secret, changeme",
			"member.id, ${POD_NAME}", "member.port, ${POD_PORT}" })
	void testClusterIgnoresProductionSecurityAndMemberProperties(String name, String value) throws Exception {
		System.setProperty("submarine.cluster." + name, value);
		try {
			TestContext test = new TestContextManager(UsersTests.class).getTestContext();
			assertThat(countVisit(test.getApplicationContext().getBean(ClusterMetadataOperations.class))).isEqualTo(1);
			test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
		}
		finally {
			System.clearProperty("submarine.cluster." + name);
		}
	}

	@Test
	void serverListFromAConfigServerIsIgnoredButOtherPropertiesKeepTheirPrecedence() {
		GenericApplicationContext context = new GenericApplicationContext();
		TestPropertyValues.of("other=of the test").applyTo(context);
		context.getEnvironment()
			.getPropertySources()
			.addFirst(new MapPropertySource("of the test", Map.of("submarine.cluster.role", "server")));
		context.getEnvironment()
			.getPropertySources()
			.addFirst(new MapPropertySource("bootstrapProperties-vault",
					Map.of("submarine.server.addr", "192.0.2.1", "other", "kept")));
		new TestClusterCustomizerFactory.TestCluster().customizeContext(context, Mockito.mock());
		assertThat(context.getEnvironment().getProperty("submarine.server.addr")).isEqualTo("single-instance");
		assertThat(context.getEnvironment().getProperty("other")).isEqualTo("kept");
		assertThat(context.getEnvironment().getProperty("submarine.cluster.role")).isEqualTo("server");
	}

	@Test
	void springBootTestPropertiesOverrideTheTestClusterDefaults() throws Exception {
		TestContext test = new TestContextManager(TestsWithProperties.class).getTestContext();
		assertThat(test.getApplicationContext().getEnvironment().getProperty("submarine.cluster.role"))
			.isEqualTo("server");
		test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
	}

	@Test
	void cachedContextsWithoutAnAddressRunSideBySideOnACloudPlatform() throws Exception {
		List<TestContext> tests = List.of(new TestContextManager(UsersTests.class).getTestContext(),
				new TestContextManager(TestsOnKubernetes.class).getTestContext());
		for (TestContext test : tests) {
			assertThat(countVisit(test.getApplicationContext().getBean(ClusterMetadataOperations.class))).isEqualTo(1);
		}
		tests.forEach((test) -> test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE));
	}

	@Test
	void clusterCanBeReplacedWithAMockitoBean() throws Exception {
		TestContext test = new TestContextManager(TestsWithMock.class).getTestContext();
		assertThat(Mockito.mockingDetails(test.getApplicationContext().getBean(Cluster.class)).isMock()).isTrue();
		test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
	}

	@SpringBootTest(classes = { Application.class, Listening.class })
	static class TestsWithMock {

		@MockitoBean
		Cluster cluster;

	}

	static class Listening {

		@ClusterEventListener
		void on(DeadLetter letter) {
		}

	}

	@SpringBootTest(classes = Application.class)
	static class UsersTests {

	}

	@SpringBootTest(classes = Application.class)
	static class TestsWithServers {

		@DynamicPropertySource
		static void servers(DynamicPropertyRegistry properties) {
			String server = "127.0.0.1:" + FreePorts.next();
			properties.add("workbench.server.addr", () -> server);
		}

	}

	@SpringBootTest(classes = Application.class, properties = "spring.main.cloud-platform=kubernetes")
	static class TestsOnKubernetes {

	}

	@SpringBootTest(classes = Application.class, properties = "submarine.cluster.role=server")
	static class TestsWithProperties {

	}

	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration(ClusterAutoConfiguration.class)
	static class Application {

	}

}
