package io.submarine.tutorial;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

import static org.assertj.core.api.Assertions.assertThat;

/** Reads the steps of {@code docs/getting-started.md}. */
final class Tutorial {

	static final Path ROOT = Path.of("../../..");

	static final String CONNECT = "Connect two instances";

	static final String REPORT = "Follow the local-state report";

	private Tutorial() {
	}

	static String section(String heading) throws IOException {
		String page = Files.readString(ROOT.resolve("docs/getting-started.md"));
		return find("(?s)\n## " + heading + "\n(.*?)(?:\n## |$)", page).get(0);
	}

	/** Makes the changes that the code blocks of a section show. */
	static void apply(String section, Shop shop) throws IOException {
		for (String yaml : find("(?s)```yaml\n(.*?)```", section)) {
			shop.addProperties(yaml);
		}
		for (String method : find("(?s)```java\n(.*?)```", section)) {
			shop.replaceJob(method);
		}
		for (String artifact : find("<artifactId>(.*)</artifactId>", section)) {
			assertThat(artifact).isEqualTo("spring-boot-session");
			shop.addSessionDependency();
		}
	}

	static List<String> find(String pattern, String text) {
		return Pattern.compile(pattern).matcher(text).results().map((found) -> found.group(1)).toList();
	}

}
