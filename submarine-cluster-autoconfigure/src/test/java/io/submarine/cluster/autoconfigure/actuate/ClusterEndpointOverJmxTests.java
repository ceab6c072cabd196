package io.submarine.cluster.autoconfigure.actuate;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

import javax.management.MBeanOperationInfo;
import javax.management.MBeanServer;
import javax.management.ObjectName;

import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.autoconfigure.ClusterAutoConfiguration;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.endpoint.jmx.JmxEndpointAutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.jmx.JmxAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

@Tag("server")
class ClusterEndpointOverJmxTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final String STRING = String.class.getName();

	@TempDir
	Path directory;

	private ApplicationContextRunner runner() {
		return new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class,
					ClusterEndpointAutoConfiguration.class, EndpointAutoConfiguration.class,
					JmxEndpointAutoConfiguration.class, JmxAutoConfiguration.class))
			.withPropertyValues("spring.jmx.enabled=true", "management.endpoints.jmx.exposure.include=cluster",
					"management.endpoints.jmx.domain=cluster-endpoint-tests",
					"submarine.cluster.data-dir=" + this.directory);
	}

	@Test
	void endpointReportsTheClusterStatusAndIsReadOnlyByDefault() {
		runner().run((context) -> {
			MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
			ObjectName name = name(beans);
			assertThat(Arrays.stream(beans.getMBeanInfo(name).getOperations()).map(MBeanOperationInfo::getName))
				.containsExactlyInAnyOrder("clusters", "status", "look", "tasks");
			await().atMost(TIMEOUT)
				.until(() -> "LEADER".equals(
						map(beans.invoke(name, "status", new Object[] { "submarine-server" }, new String[] { STRING }))
							.get("role")));
			assertThat(map(beans.invoke(name, "clusters", new Object[0], new String[0])).get("clusters"))
				.asInstanceOf(InstanceOfAssertFactories.MAP)
				.containsOnlyKeys("submarine-server");
		});
	}

	@Test
	void unrestrictedEndpointRunsWriteOperationsAndReportsTheirFailures() {
		runner().withPropertyValues("management.endpoint.cluster.access=UNRESTRICTED").run((context) -> {
			MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
			ObjectName name = name(beans);
			await().atMost(TIMEOUT).until(() -> context.getBean(ClusterServer.class).view().leader() != null);
			String[] types = { STRING, STRING, STRING, STRING, STRING, STRING, Long.class.getName(), STRING, STRING,
					STRING };
			Map<?, ?> done = map(beans.invoke(name, "operate",
					new Object[] { "submarine-server", "snapshot", null, null, null, null, null, null, null, null },
					types));
			assertThat(done.get("outcome")).asString().contains("snapshot is stored");
			assertThatThrownBy(() -> beans.invoke(name, "operate",
					new Object[] { "submarine-server", "expel", null, "nobody", null, null, null, null, null, null },
					types))
				.hasMessageContaining("No member with the ID 'nobody'");
		});
	}

	@ParameterizedTest
	@CsvSource({ "keys,,", "values,7,/w==" })
	void entriesArePaginatedAndIncludeValuesOnlyIfConfigured(String shown, String text, String binary) {
		runner().withPropertyValues("management.endpoint.cluster.show-entries=" + shown).run((context) -> {
			await().atMost(TIMEOUT)
				.until(() -> context.getBean(ClusterServer.class).view().status() == ClusterStatus.AVAILABLE);
			ClusterMetadataTemplate metadata = context.getBean(ClusterMetadataTemplate.class);
			metadata.put("a/1", 7);
			metadata.put("a/2", new byte[] { -1 });
			metadata.put("b", 0);
			Map<?, ?> first = entries(null);
			assertThat(first.get("next")).isEqualTo("a/1");
			assertThat((List<?>) first.get("entries")).extracting("key", "bytes", "value", "valueBase64")
				.containsExactly(tuple("a/1", 1, text, null));
			Map<?, ?> last = entries("a/1");
			assertThat(last.get("next")).isNull();
			assertThat((List<?>) last.get("entries")).extracting("key", "bytes", "value", "valueBase64")
				.containsExactly(tuple("a/2", 1, null, binary));
		});
	}

	private static Map<?, ?> entries(String after) throws Exception {
		MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
		return map(
				beans.invoke(name(beans), "look", new Object[] { "submarine-server", "entries", 1, after, "a/", null },
						new String[] { STRING, STRING, Integer.class.getName(), STRING, STRING, STRING }));
	}

	private static ObjectName name(MBeanServer beans) throws Exception {
		List<ObjectName> names = List
			.copyOf(beans.queryNames(new ObjectName("cluster-endpoint-tests:type=Endpoint,name=Cluster,*"), null));
		assertThat(names).hasSize(1);
		return names.get(0);
	}

	private static Map<?, ?> map(Object result) {
		return (Map<?, ?>) result;
	}

}
