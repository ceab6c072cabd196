package io.submarine.guide;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies that every code block in the documentation is compiled or loaded, and that all
 * link targets and properties that the pages mention exist.
 */
@Tag("quick")
class DocumentationTests {

	private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

	private static final List<String> MODULES = List.of("submarine-cluster-core", "submarine-cluster-raft",
			"submarine-cluster-autoconfigure");

	private static final Path README = ROOT.resolve("README.md");

	private static final Path TUTORIAL = ROOT.resolve("docs/getting-started.md");

	private static final Path TUTORIAL_MANIFEST = ROOT.resolve("examples/shop/kubernetes.yml");

	private static final Pattern BLOCK = Pattern.compile("(?s)```(\\w*)\n(.*?)```");

	private static final Pattern LINK = Pattern.compile("]\\(([^)#:]*)#?([^):]*)\\)");

	private static final Pattern PROPERTY = Pattern
		.compile("`((?:submarine|workbench|management)\\.[a-z.-]*[a-z])(?:=\\w+)?`");

	private static final Pattern CLASS = Pattern.compile("\\b(?:[A-Z][a-z]+){2,}\\b");

	/** Matches the names of observations, and keys of Spring Boot's map properties. */
	private static final String NO_PROPERTY = "submarine\\.cluster\\.(client|event|task)\\.[a-z]+"
			+ "|management\\.(observations\\.enable|metrics\\.tags)\\..+";

	/**
	 * The compiled sources that must contain the Java code blocks of the documentation.
	 */
	private static final List<String> SOURCES = List.of("src/test-docs/src/test/java/io/submarine/guide",
			"src/test-docs/src/test/java/io/submarine/docs", "src/test-ecosystem/database/src/test/java",
			"submarine-cluster-autoconfigure/src/test/java/io/submarine/cluster/internal/integration/ratelimit",
			"src/test-ecosystem/rate-limits/src/test/java", "src/test-ecosystem/sessions-and-stomp/src/test/java",
			"submarine-cluster-core/src/test/java/io/submarine/cluster/internal/event/ListenersGuide.java");

	/** Matches a Java string literal. */
	private static final String LITERAL = "\"(?:[^\"\\\\\n]++|\\\\.)*+\"";

	/**
	 * Matches concatenated string literals as group 1. Comments, text blocks and
	 * character literals are also matched, so that quotation marks inside them are
	 * skipped.
	 */
	private static final Pattern STRINGS = Pattern
		.compile("(?s)/\\*.*?\\*/|//[^\n]*|\"\"\".*?\"\"\"|'\\\\?.'|(" + LITERAL + "(?:\\s*\\+\\s*" + LITERAL + ")*+)");

	static List<Path> pages() throws IOException {
		List<Path> pages = new ArrayList<>();
		for (Path folder : List.of(ROOT, ROOT.resolve("docs"), ROOT.resolve("examples"), ROOT.resolve("benchmarks"),
				ROOT.resolve("examples/training-queue"), ROOT.resolve("sample-app"), ROOT.resolve("src"))) {
			try (Stream<Path> files = Files.list(folder)) {
				pages.addAll(files.filter((file) -> file.toString().endsWith(".md")).sorted().toList());
			}
		}
		return pages;
	}

	@ParameterizedTest
	@MethodSource("pages")
	void everyJavaCodeBlockAppearsInACompiledSourceFile(Path page) throws IOException {
		// The reader adds this attribute to the shop. TutorialTests compiles the result.
		String sources = page.equals(TUTORIAL) ? sources(List.of("examples/shop/src/main/java"))
			.replaceAll("@Scheduled\\([^)]+", "$0, scheduler = \"clusterScheduler\"") : sources(SOURCES);
		assertThat(blocks(page, "java")).allSatisfy((block) -> assertThat(sources).contains(squeeze(block)));
	}

	@ParameterizedTest
	@MethodSource("pages")
	void everyYamlCodeBlockParsesAndSetsOnlyKnownProperties(Path page) throws IOException {
		Set<String> known = knownProperties();
		for (String block : blocks(page, "yaml")) {
			List<PropertySource<?>> loaded = new YamlPropertySourceLoader().load("page",
					new ByteArrayResource(block.getBytes(StandardCharsets.UTF_8)));
			assertThat(loaded).isNotEmpty();
			if (block.startsWith("apiVersion:")) {
				assertThat(TUTORIAL_MANIFEST).hasContent(block);
				continue;
			}
			for (PropertySource<?> source : loaded) {
				assertThat(((EnumerablePropertySource<?>) source).getPropertyNames()).allMatch((name) -> known.stream()
					.anyMatch((property) -> (name.replaceAll("\\[.*", "") + ".").startsWith(property + ".")));
			}
		}
	}

	/**
	 * Only the README may show the responses of an application, because
	 * {@code ReadmeTests} compares them with real responses.
	 */
	@ParameterizedTest
	@MethodSource("pages")
	void everyCodeBlockHasALanguageThatATestChecks(Path page) throws IOException {
		List<String> checked = new ArrayList<>(List.of("java", "yaml", "xml", "mermaid"));
		if (page.equals(README)) {
			checked.addAll(List.of("json", "text"));
		}
		assertThat(BLOCK.matcher(Files.readString(page)).results().map((found) -> found.group(1))).isSubsetOf(checked);
	}

	@ParameterizedTest
	@MethodSource("pages")
	void diagramsNameClassesThatExist(Path page) throws IOException {
		for (String block : blocks(page, "mermaid")) {
			assertThat(block).containsPattern("^(flowchart|sequenceDiagram)\\s");
			List<String> known = new ArrayList<>();
			for (String module : MODULES) {
				try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/main/java"))) {
					files.forEach((file) -> known.add(file.getFileName().toString()));
				}
			}
			assertThat(CLASS.matcher(block).results().map((found) -> found.group() + ".java")).isSubsetOf(known);
		}
	}

	@Test
	void indexLinksEveryPage() throws IOException {
		Path index = ROOT.resolve("docs/README.md");
		for (Path page : pages()) {
			if (page.startsWith(index.getParent()) && !page.equals(index)) {
				assertThat(Files.readString(index)).contains("](" + page.getFileName() + ")");
			}
		}
	}

	/**
	 * The troubleshooting page quotes each message as a blockquote line, with {@code ...}
	 * for variable parts. The fixed parts must occur in order in a single string.
	 */
	@Test
	void troubleshootingQuotesMessagesThatExist() throws IOException {
		List<String> quotes = Files.readAllLines(ROOT.resolve("docs/troubleshooting.md"))
			.stream()
			.filter((line) -> line.startsWith(">"))
			.map((line) -> line.substring(1).strip())
			.toList();
		assertThat(quotes).isNotEmpty().doesNotContain("");
		List<String> strings = stringsInMainSources();
		assertThat(quotes).filteredOn((quote) -> strings.stream().noneMatch(quotePattern(quote).asPredicate()))
			.as("quoted messages that do not occur in the main sources")
			.isEmpty();
	}

	private static Pattern quotePattern(String quote) {
		return Pattern.compile(Pattern.quote(quote).replace("...", "\\E.+\\Q"));
	}

	/**
	 * Returns all strings in the library's sources, with concatenated literals joined.
	 */
	private static List<String> stringsInMainSources() throws IOException {
		List<String> strings = new ArrayList<>();
		for (String module : MODULES) {
			try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/main/java"))) {
				for (Path file : files.filter((path) -> path.toString().endsWith(".java")).toList()) {
					STRINGS.matcher(Files.readString(file))
						.results()
						.filter((found) -> found.group(1) != null)
						.forEach((found) -> strings.add(found.group(1).replaceAll("\"\\s*\\+\\s*\"", "")));
				}
			}
		}
		return strings;
	}

	@ParameterizedTest
	@MethodSource("pages")
	void mavenSnippetsMatchTheCoordinatesInAnExamplePom(Path page) throws IOException {
		String pom = Files.readString(ROOT.resolve("examples/chat/pom.xml"))
				+ Files.readString(ROOT.resolve("examples/pom.xml")) + Files.readString(ROOT.resolve(".ci/consumers"))
				+ Files.readString(ROOT.resolve("src/test-ecosystem/tutorial/pom.xml"));
		for (String block : blocks(page, "xml")) {
			for (String line : block.lines().filter((text) -> text.contains("Id>")).map(String::strip).toList()) {
				assertThat(pom).contains(line);
			}
		}
	}

	@ParameterizedTest
	@MethodSource("pages")
	void linkedFilesAndSectionsExist(Path page) throws IOException {
		for (MatchResult link : LINK.matcher(Files.readString(page)).results().toList()) {
			Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
			assertThat(target).exists();
			if (!link.group(2).isEmpty()) {
				assertThat(sections(target)).as("%s", target).contains(link.group(2));
			}
		}
	}

	/** Returns the link anchors that GitHub generates for the headings of a page. */
	private static Stream<String> sections(Path page) throws IOException {
		return Files.readString(page)
			.lines()
			.filter((line) -> line.startsWith("#"))
			.map((line) -> line.replaceFirst("#+ ", "")
				.toLowerCase(Locale.ROOT)
				.replaceAll("[^\\w -]", "")
				.replace(' ', '-'));
	}

	@ParameterizedTest
	@MethodSource("pages")
	void everyMentionedConfigurationPropertyExists(Path page) throws IOException {
		// The names of meters look like property names, too.
		if (!page.endsWith("metrics.md")) {
			assertThat(PROPERTY.matcher(Files.readString(page))
				.results()
				.map((found) -> found.group(1).replaceFirst("(\\.tasks\\.types\\.)[^.]+", "$1*")))
				.filteredOn((name) -> !name.matches(NO_PROPERTY))
				.isSubsetOf(knownProperties());
		}
	}

	private static List<String> blocks(Path page, String language) throws IOException {
		return BLOCK.matcher(Files.readString(page))
			.results()
			.filter((found) -> found.group(1).equals(language))
			.map((found) -> found.group(2))
			.toList();
	}

	private static String sources(List<String> locations) throws IOException {
		List<String> sources = new ArrayList<>();
		for (String source : locations) {
			try (Stream<Path> files = Files.walk(ROOT.resolve(source))) {
				for (Path file : files.filter(Files::isRegularFile).toList()) {
					sources.add(squeeze(Files.readString(file)));
				}
			}
		}
		return String.join("\n", sources);
	}

	/**
	 * Returns the property names of this library and Spring Boot, read from the
	 * configuration metadata on the class path.
	 */
	private static Set<String> knownProperties() throws IOException {
		// Spring Session JDBC would change the other tests of this module.
		// SideBySideTests fails if this property has no effect.
		Set<String> known = new TreeSet<>(Set.of("spring.session.jdbc.initialize-schema"));
		for (URL metadata : DocumentationTests.class.getClassLoader()
			.resources("META-INF/spring-configuration-metadata.json")
			.toList()) {
			try (InputStream content = metadata.openStream()) {
				JsonMapper.shared()
					.readTree(content)
					.path("properties")
					.valueStream()
					.forEach((property) -> known.add(property.get("name").asString()));
			}
		}
		return known;
	}

	/**
	 * Ignores whitespace and line comments, so that a page can add its own explanations.
	 */
	private static String squeeze(String text) {
		return text.replaceAll("(?m)(^|\\s)// .*", "").replaceAll("\\s+", " ").strip();
	}

}
