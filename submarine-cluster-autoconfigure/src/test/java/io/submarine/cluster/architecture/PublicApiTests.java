package io.submarine.cluster.architecture;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import io.submarine.cluster.autoconfigure.ClusterAutoConfiguration;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.context.ApplicationEvent;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Enforces the section "What is stable" of docs/requirements.md. With
 * {@code -Dapi.write=true}, the tests update the files in {@code src/api} instead of
 * comparing them.
 */
class PublicApiTests {

	private static final JavaClasses LIBRARY = ArchitectureTests.LIBRARY;

	private static final List<JavaClass> API = LIBRARY.stream()
		.filter(PublicApi::contains)
		.sorted(Comparator.comparing(JavaClass::getName))
		.toList();

	/**
	 * The internal exceptions, each with the reason why an application never has to
	 * handle it. Before you add an exception, check all paths on which it can leave the
	 * library.
	 */
	private static final Map<String, String> CONTAINED_EXCEPTIONS = Map.ofEntries(
			Map.entry("AuthenticationException", "LinkFailure converts it to a LinkException"),
			Map.entry("DisconnectException", "LinkFailure converts it to a LinkException"),
			Map.entry("LinkException", "the client retries the call or throws a ClusterException"),
			Map.entry("LogStoreException", "the server of database mode retries, or converts it to a refusal"),
			Map.entry("UnsuitableInstanceException", "it becomes a ClusterStartException or the reason of the status"),
			Map.entry("RejectedException", "the state machine converts it to a response"),
			Map.entry("SnapshotFormatException", "its reader converts it to a ClusterStartException"),
			Map.entry("OverBudgetException", "it is only the cause of a NotAppliedException"),
			Map.entry("Escaped", "it is only passed to the logging system"),
			Map.entry("UnreadableDataException", "it becomes the result with which a worker hands a task back"),
			Map.entry("UnreadableEventException", "it becomes a dead letter or a ReadFailedException"),
			Map.entry("UnreadableValueException",
					"it becomes a ReadFailedException, or is thrown as a JacksonException"),
			Map.entry("EndpointProblemException", "it becomes the response of an Actuator endpoint"),
			Map.entry("MismatchException", "it aborts startup before the types of the core are safe to use"));

	@Test
	void publicSignaturesMatchTheCommittedFile() throws IOException {
		assertUnchanged("signatures.txt", signatures());
	}

	@Test
	void propertyNamesAndDefaultsMatchTheCommittedFile() throws IOException {
		try (InputStream metadata = ClusterAutoConfiguration.class
			.getResourceAsStream("/META-INF/spring-configuration-metadata.json")) {
			assertUnchanged("properties.txt",
					JsonMapper.shared()
						.readTree(metadata)
						.get("properties")
						.values()
						.stream()
						.map((property) -> property.get("name").asString()
								+ (property.has("defaultValue") ? " = " + property.get("defaultValue") : ""))
						.sorted());
		}
	}

	/**
	 * Reads the meters from the guide, which {@code MetricsDocumentationTests} compares
	 * with the registered meters.
	 */
	@Test
	void metersOfTheAlertRulesMatchTheCommittedFile() throws IOException {
		List<String> rows = find("(?m)(?<=^\\| `)submarine\\.cluster\\.([^|]*\\|){4}",
				Files.readString(Path.of("../docs/metrics.md")))
			.toList();
		assertUnchanged("meters.txt",
				find("submarine_cluster_\\w+", Files.readString(Path.of("../docs/monitoring/alerts.yml")))
					.map((series) -> meter(series, rows))
					.distinct()
					.sorted());
	}

	private static String meter(String series, List<String> rows) {
		return rows.stream()
			.map((row) -> row.split("`? ?\\| ?", -1))
			.filter((cells) -> series
				.matches(cells[0].replaceAll("[.-]", "_") + "(_" + cells[2] + ")?(_total|_bucket|_count|_sum|_max)?"))
			.map((cells) -> "%s: %s, unit '%s', tags '%s'".formatted(cells[0], cells[1], cells[2], cells[3]))
			.findFirst()
			.orElseThrow(
					() -> new AssertionError("The alert rules use " + series + ", which is not a documented meter"));
	}

	@Test
	void publicSignaturesContainNoInternalType() {
		assertThat(signatures().filter((line) -> find(Pattern.quote(PublicApi.PREFIX) + "[\\w.$]*\\w", line)
			.anyMatch((name) -> LIBRARY.contain(name) && PublicApi.hides(LIBRARY.get(name))))).isEmpty();
	}

	@Test
	void publicRecordsUseNullableInsteadOfOptionalComponents() {
		assertThat(API.stream()
			.filter(JavaClass::isRecord)
			.flatMap((type) -> type.getFields().stream())
			.filter((field) -> field.getRawType().isEquivalentTo(Optional.class))).isEmpty();
	}

	/**
	 * Bytecode does not declare the type of an argument, so this test checks the types
	 * that a publishing method receives or creates.
	 */
	@Test
	void applicationEventsHaveNoInternalType() {
		List<JavaClass> candidates = LIBRARY.stream()
			.flatMap((type) -> type.getMethodCallsFromSelf().stream())
			.filter((call) -> call.getName().equals("publishEvent"))
			// The overload for subclasses of ApplicationEvent is checked below.
			.filter((call) -> call.getTarget().getRawParameterTypes().get(0).isEquivalentTo(Object.class))
			// This class publishes only the values that the application's listeners
			// return.
			.filter((call) -> !call.getOriginOwner().getSimpleName().equals("ListenerMethod"))
			.flatMap((call) -> possibleEvents(call.getOrigin(), new HashSet<>()))
			.toList();
		assertThat(candidates).extracting(JavaClass::getSimpleName)
			.contains("LeaderChangedEvent", "MemberEvent", "LeadershipEvent");
		assertThat(candidates.stream().filter(PublicApi::hides)).isEmpty();
		assertThat(LIBRARY.stream().filter(PublicApi::hides))
			.noneMatch((type) -> ApplicationEvent.class.isAssignableFrom(type.reflect()));
	}

	private static Stream<JavaClass> possibleEvents(JavaCodeUnit method, Set<JavaCodeUnit> visited) {
		if (!visited.add(method)) {
			return Stream.empty();
		}
		Stream<JavaClass> own = Stream.concat(method.getRawParameterTypes().stream(),
				method.getConstructorCallsFromSelf().stream().map(JavaAccess::getTargetOwner));
		boolean forwards = method.getRawParameterTypes().stream().anyMatch((type) -> type.isEquivalentTo(Object.class));
		return forwards
				? Stream.concat(own,
						method.getCallsOfSelf().stream().flatMap((call) -> possibleEvents(call.getOrigin(), visited)))
				: own;
	}

	@Test
	void internalExceptionsExtendAPublicExceptionOrStayInTheLibrary() {
		assertThat(LIBRARY.stream()
			.filter((type) -> PublicApi.hides(type) && Throwable.class.isAssignableFrom(type.reflect()))
			.filter((type) -> type.getAllRawSuperclasses().stream().noneMatch(PublicApi::contains))
			.map(JavaClass::getSimpleName)).containsExactlyInAnyOrderElementsOf(CONTAINED_EXCEPTIONS.keySet());
	}

	@Test
	void apiPackagesCreateNoInternalException() {
		assertThat(API.stream()
			.map(JavaClass::getPackage)
			.distinct()
			.flatMap((apiPackage) -> apiPackage.getClasses().stream())
			.flatMap((type) -> type.getConstructorCallsFromSelf().stream())
			.filter((call) -> call.getTargetOwner().getName().startsWith(PublicApi.PREFIX + "internal.")
					&& Throwable.class.isAssignableFrom(call.getTargetOwner().reflect())))
			.isEmpty();
	}

	@Test
	void everyPublicTypeHasJavadoc() throws IOException {
		for (JavaClass type : API) {
			// The formatter puts a blank line before each declaration and its comment.
			Stream<String> blocks = Stream.of(Files.readString(source(type).orElseThrow()).split("\\r?\\n\\r?\\n"));
			Pattern declaration = Pattern
				.compile("(?m)^[\\t a-z@-]*(class|interface|enum|record) " + type.getSimpleName() + "\\b");
			assertThat(blocks.filter(declaration.asPredicate())).as("Javadoc of " + type.getName())
				.anyMatch((block) -> block.strip().startsWith("/**"));
		}
	}

	private static Optional<Path> source(JavaClass type) {
		String file = type.getName().replaceFirst("\\$.*", "").replace('.', '/') + ".java";
		return Stream.of(".", "../submarine-cluster-core")
			.map((module) -> Path.of(module, "src/main/java", file))
			.filter(Files::exists)
			.findFirst();
	}

	private static Stream<String> signatures() {
		return API.stream().flatMap((type) -> PublicApi.signatures(type.reflect()));
	}

	private static Stream<String> find(String pattern, String text) {
		return Pattern.compile(pattern).matcher(text).results().map(MatchResult::group);
	}

	private static void assertUnchanged(String name, Stream<String> lines) throws IOException {
		Path file = Path.of("../src/api", name);
		String current = lines.collect(Collectors.joining("\n", "", "\n"));
		if (Boolean.getBoolean("api.write")) {
			Files.writeString(file, current);
		}
		assertThat(file)
			.as("The stable API has changed. If you intend this change, describe it in CHANGELOG.md and run: "
					+ "mvn test -pl submarine-cluster-autoconfigure -am -Dtest=PublicApiTests -Dapi.write=true")
			.hasContent(current);
	}

}
