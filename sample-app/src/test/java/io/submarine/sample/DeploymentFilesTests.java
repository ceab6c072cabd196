package io.submarine.sample;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

import javax.sql.DataSource;

import io.submarine.cluster.metadata.ClusterMetadataOperations;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.util.StringUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies that the files under {@code docs/deploy} are consistent with the sample
 * application.
 */
@ExtendWith(SharedSampleServer.class)
class DeploymentFilesTests {

	private static final Path FILES = Path.of("../docs/deploy");

	private static final Pattern PROPERTY = Pattern.compile("--(submarine\\.[a-z.-]+)=");

	private final SampleServer server;

	DeploymentFilesTests(SampleServer server) {
		this.server = server;
	}

	@Test
	void statefulSetListsOneAddressPerReplicaAndItsProbePathsReturn200() throws IOException {
		List<Map<String, Object>> documents = documents("kubernetes.yml");
		assertThat(documents).extracting((document) -> document.get("kind"))
			.containsExactly("Service", "Service", "PodDisruptionBudget", "StatefulSet");
		Map<String, Object> spec = at(documents.get(3), "spec");
		Map<String, Object> pod = at(at(spec, "template"), "spec");
		Map<String, Object> container = list(pod, "containers").get(0);
		String name = at(documents.get(3), "metadata").get("name").toString();
		String addresses = container.get("args").toString().replaceAll("(?s).*addr=([^ ]*),.*", "$1");
		int replicas = (int) spec.get("replicas");
		assertThat(StringUtils.commaDelimitedListToStringArray(addresses)).hasSize(replicas);
		for (int i = 0; i < replicas; i++) {
			assertThat(addresses).contains("%s-%s.%s:6060".formatted(name, i, spec.get("serviceName")));
		}
		for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
			String path = at(at(container, probe), "httpGet").get("path").toString();
			assertThat(this.server.get(path).statusCode()).as(path).isEqualTo(200);
		}
	}

	@Test
	void serverPodsStartInParallelAndAreEvictedOneAtATime() throws IOException {
		List<Map<String, Object>> documents = documents("kubernetes.yml");
		assertThat(at(documents.get(0), "spec")).containsEntry("clusterIP", "None")
			.containsEntry("publishNotReadyAddresses", true);
		assertThat(at(documents.get(2), "spec")).containsEntry("maxUnavailable", 1);
		assertThat(at(documents.get(3), "spec")).containsEntry("podManagementPolicy", "Parallel");
		assertThat(arguments(documents.get(3))).contains("--submarine.cluster.role=auto");
	}

	@Test
	void clientPodsUseTheSameImageServerListSecretAndProbesAsServerPods() throws IOException {
		Map<String, Object> servers = documents("kubernetes.yml").get(3);
		Map<String, Object> clients = documents("kubernetes-clients.yml").get(0);
		assertThat(clients).containsEntry("kind", "Deployment");
		for (String key : List.of("image", "startupProbe", "livenessProbe", "readinessProbe")) {
			assertThat(container(clients)).containsEntry(key, container(servers).get(key));
		}
		assertThat(arguments(clients)).contains("--submarine.cluster.role=client")
			.containsAll(arguments(servers).stream()
				.filter((argument) -> !argument.matches(".*\\.(self|role|bind-address)=.*"))
				.toList());
		assertThat(list(container(clients), "volumeMounts")).hasSize(1)
			.isSubsetOf(list(container(servers), "volumeMounts"));
		assertThat(list(at(template(clients), "spec"), "volumes"))
			.isEqualTo(list(at(template(servers), "spec"), "volumes"));
	}

	@Test
	void clientPodsMatchTheWebServiceSelectorButNotTheServerSelectors() throws IOException {
		List<Map<String, Object>> documents = documents("kubernetes.yml");
		Map<String, Object> clients = documents("kubernetes-clients.yml").get(0);
		assertThat(documents).allMatch((document) -> selects(document, documents.get(3)));
		assertThat(documents).filteredOn((document) -> selects(document, clients)).containsExactly(documents.get(1));
		assertThat(selects(clients, clients)).isTrue();
		assertThat(selects(clients, documents.get(3))).isFalse();
	}

	@Test
	void networkPolicyOpensTheClusterPortOnlyToServersAndClients() throws IOException {
		Map<String, Object> policy = at(documents("network-policy.yml").get(0), "spec");
		Map<String, Object> servers = documents("kubernetes.yml").get(3);
		Map<String, Object> clients = documents("kubernetes-clients.yml").get(0);
		assertThat(policy).containsEntry("podSelector", at(servers, "spec").get("selector"));
		assertThat(list(policy, "ingress")).containsExactly(
				Map.of("ports", List.of(Map.of("port", 6060)), "from",
						List.of(Map.of("podSelector", at(servers, "spec").get("selector")),
								Map.of("podSelector", at(clients, "spec").get("selector")))),
				Map.of("ports", List.of(Map.of("port", 8080))));
	}

	@Test
	void podsUseARestrictedSecurityContextAndAPreStopDelay() throws IOException {
		for (Map<String, Object> workload : List.of(documents("kubernetes.yml").get(3),
				documents("kubernetes-clients.yml").get(0))) {
			Map<String, Object> pod = at(template(workload), "spec");
			assertThat(at(pod, "securityContext")).containsEntry("runAsNonRoot", true)
				.containsEntry("seccompProfile", Map.of("type", "RuntimeDefault"));
			assertThat(at(container(workload), "securityContext")).containsEntry("allowPrivilegeEscalation", false)
				.containsEntry("capabilities", Map.of("drop", List.of("ALL")));
			int pause = (int) at(at(at(container(workload), "lifecycle"), "preStop"), "sleep").get("seconds");
			assertThat(pause).isPositive();
			assertThat((int) pod.get("terminationGracePeriodSeconds")).isGreaterThanOrEqualTo(pause + 60);
		}
		assertThat(FILES.resolve("Dockerfile")).as("runAsNonRoot needs a numeric user")
			.content()
			.containsPattern("(?m)^USER [1-9]\\d*$");
	}

	@Test
	void databaseDeploymentMatchesTheStatefulSetAndNeedsOnlyADataSource() throws IOException {
		List<Map<String, Object>> stateful = documents("kubernetes.yml");
		List<Map<String, Object>> documents = documents("deployment-database.yml");
		assertThat(documents).hasSize(2).first().isEqualTo(stateful.get(1));
		Map<String, Object> deployment = documents.get(1);
		assertThat(documents).allMatch((document) -> selects(document, deployment));
		assertThat(at(deployment, "metadata")).isEqualTo(at(stateful.get(3), "metadata"));
		assertThat(at(template(deployment), "metadata")).isEqualTo(at(template(stateful.get(3)), "metadata"));
		for (String key : List.of("name", "image", "readinessProbe", "securityContext")) {
			assertThat(container(deployment)).containsEntry(key, container(stateful.get(3)).get(key));
		}
		assertThat(at(template(deployment), "spec")).containsEntry("securityContext",
				at(template(stateful.get(3)), "spec").get("securityContext"));
		assertThat(list(container(deployment), "ports")).containsExactly(Map.of("name", "http", "containerPort", 8080));
		assertThat(arguments(deployment)).filteredOn((argument) -> !argument.startsWith("--sample."))
			.containsExactly("--submarine.server.addr=database:workbench");
		assertThat(list(container(deployment), "env")).extracting((variable) -> {
			Map<String, Object> secret = at(at(variable, "valueFrom"), "secretKeyRef");
			return variable.get("name") + "=" + secret.get("name") + "/" + secret.get("key");
		})
			.containsExactly("SPRING_DATASOURCE_URL=workbench-database/url",
					"SPRING_DATASOURCE_USERNAME=workbench-database/username",
					"SPRING_DATASOURCE_PASSWORD=workbench-database/password");
	}

	@Test
	void terminatingPodsOfTheDatabaseDeploymentsKeepServingUntilTheyHaveLeftTheService() throws IOException {
		assertThat(List.of(documents("deployment-database.yml").get(1),
				documents("../../examples/shop/kubernetes.yml").get(0)))
			.allSatisfy((deployment) -> assertThat(container(deployment)).containsEntry("lifecycle",
					Map.of("preStop", Map.of("sleep", Map.of("seconds", 5)))))
			.allSatisfy((deployment) -> assertThat(at(template(deployment), "spec"))
				.containsEntry("terminationGracePeriodSeconds", 5 + 30));
	}

	@Test
	void imageContainsAJdkBecauseJavaParagraphsNeedJShell() {
		assertThat(FILES.resolve("Dockerfile")).content().containsPattern("(?m)^FROM \\S+-jdk$");
	}

	@Test
	void sampleHasNoDataSourceByDefault() {
		assertThat(this.server.context().getBeanNamesForType(DataSource.class)).isEmpty();
	}

	@Test
	void composeInstancesShareADatabase() throws IOException {
		Map<String, Object> services = at(documents("compose.yaml").get(0), "services");
		Map<String, Object> service = at(services, "workbench");
		assertThat(service).containsEntry("image", container(documents("kubernetes.yml").get(3)).get("image"))
			.containsEntry("command", List.of("--submarine.server.addr=database:workbench"))
			.containsEntry("ports", List.of("127.0.0.1::8080"))
			.doesNotContainKey("container_name");
		Map<String, Object> database = at(at(services, "database"), "environment");
		assertThat(at(service, "environment"))
			.containsEntry("SPRING_DATASOURCE_URL", "jdbc:postgresql://database/" + database.get("POSTGRES_DB"))
			.containsEntry("SPRING_DATASOURCE_USERNAME", database.get("POSTGRES_USER"))
			.containsEntry("SPRING_DATASOURCE_PASSWORD", database.get("POSTGRES_PASSWORD"));
	}

	@Test
	void composeDatabaseOutlivesTheInstancesAndPublishesNoPort() throws IOException {
		Map<String, Object> compose = documents("compose.yaml").get(0);
		assertThat(at(at(compose, "services"), "workbench")).containsEntry("stop_grace_period", "30s")
			.containsEntry("depends_on", Map.of("database", Map.of("condition", "service_healthy")));
		assertThat(at(at(compose, "services"), "database")).containsKey("healthcheck")
			.containsEntry("volumes", List.of("database:/var/lib/postgresql/data"))
			.doesNotContainKey("ports");
		assertThat(at(compose, "volumes")).containsKey("database");
	}

	@Test
	void deploymentFilesSetOnlyKnownProperties() throws IOException {
		Set<String> existing = properties();
		Set<String> set = new TreeSet<>();
		for (String file : List.of("deployment-database.yml", "compose.yaml", "kubernetes.yml",
				"kubernetes-clients.yml", "Dockerfile", "submarine-workbench.service")) {
			PROPERTY.matcher(Files.readString(FILES.resolve(file)))
				.results()
				.forEach((found) -> set.add(found.group(1)));
		}
		assertThat(set).hasSizeGreaterThan(3).isSubsetOf(existing);
	}

	@Test
	void systemdUnitContainsTheRequiredSectionsAndNoMalformedLines() throws IOException {
		List<String> lines = Files.readAllLines(FILES.resolve("submarine-workbench.service"));
		assertThat(lines).contains("[Unit]", "[Service]", "[Install]");
		assertThat(lines).filteredOn((line) -> !line.isBlank() && !line.startsWith("#") && !line.startsWith("  "))
			.allMatch((line) -> line.matches("\\[\\w+]|[A-Z][A-Za-z]+=.+"));
	}

	private static List<Map<String, Object>> documents(String file) throws IOException {
		Yaml yaml = new Yaml(new SafeConstructor(new LoaderOptions()));
		return StreamSupport.stream(yaml.loadAll(Files.readString(FILES.resolve(file))).spliterator(), false)
			.map(DeploymentFilesTests::map)
			.toList();
	}

	private static boolean selects(Map<String, Object> document, Map<String, Object> workload) {
		Map<String, Object> selector = at(at(document, "spec"), "selector");
		return at(at(template(workload), "metadata"), "labels").entrySet()
			.containsAll(map(selector.getOrDefault("matchLabels", selector)).entrySet());
	}

	private static Map<String, Object> template(Map<String, Object> workload) {
		return at(at(workload, "spec"), "template");
	}

	private static Map<String, Object> container(Map<String, Object> workload) {
		return list(at(template(workload), "spec"), "containers").get(0);
	}

	private static List<String> arguments(Map<String, Object> workload) {
		return ((List<?>) container(workload).get("args")).stream().map(Object::toString).toList();
	}

	private static Set<String> properties() throws IOException {
		try (InputStream metadata = ClusterMetadataOperations.class
			.getResourceAsStream("/META-INF/spring-configuration-metadata.json")) {
			return JsonMapper.shared()
				.readTree(metadata)
				.get("properties")
				.valueStream()
				.map((property) -> property.get("name").asString())
				.collect(Collectors.toSet());
		}
	}

	private static Map<String, Object> at(Map<String, Object> map, String key) {
		return map(map.get(key));
	}

	@SuppressWarnings("unchecked")
	private static List<Map<String, Object>> list(Map<String, Object> map, String key) {
		return (List<Map<String, Object>>) map.get(key);
	}

	@SuppressWarnings("unchecked")
	private static Map<String, Object> map(Object value) {
		return (Map<String, Object>) value;
	}

}
