package io.submarine.cluster.autoconfigure;

import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

import io.submarine.cluster.internal.properties.ClusterProperties;
import tools.jackson.databind.JsonNode;

/** Writes {@code docs/properties.md} from the configuration metadata. */
final class PropertiesPage {

	private final StringBuilder text = new StringBuilder(
			"""
					# Properties

					This page is generated from the metadata that your IDE shows. Further options require a `ClusterCustomizer` bean.
					""");

	private final List<JsonNode> properties;

	private PropertiesPage(List<JsonNode> properties) {
		this.properties = properties;
	}

	static String of(List<JsonNode> properties) {
		PropertiesPage page = new PropertiesPage(properties);
		page.section("Server addresses", (name) -> name.endsWith(".server.addr"));
		String prefix = ClusterProperties.PREFIX + ".";
		page.section("General properties", (name) -> name.startsWith(prefix) && isDirect(name, prefix));
		properties.stream()
			.map((property) -> property.get("name").asString())
			.filter((name) -> name.startsWith(prefix) && !isDirect(name, prefix))
			.map((name) -> name.substring(0, name.indexOf('.', prefix.length()) + 1))
			.distinct()
			.sorted()
			.forEach((group) -> page.section("`" + group + "*`", (name) -> name.startsWith(group)));
		page.section("Alias for Apache Submarine", (name) -> name.startsWith("submarine.interpreter."));
		page.section("Actuator", (name) -> name.startsWith("management."));
		page.text
			.append("""

					## Properties of a second cluster

					The [workbench cluster](submarine.md) shares all properties under `submarine.cluster.`, except for the following:

					""");
		page.items((name) -> name.startsWith("workbench.cluster."));
		return page.text.toString();
	}

	private static boolean isDirect(String name, String prefix) {
		return name.indexOf('.', prefix.length()) < 0;
	}

	private void section(String title, Predicate<String> wanted) {
		this.text.append("\n## %s\n\n".formatted(title));
		items(wanted);
	}

	private void items(Predicate<String> wanted) {
		this.properties.stream()
			.filter((property) -> wanted.test(property.get("name").asString()))
			.sorted(Comparator.comparing((property) -> property.get("name").asString()))
			.map(PropertiesPage::item)
			.forEach(this.text::append);
	}

	private static String item(JsonNode property) {
		JsonNode value = property.get("defaultValue");
		String defaultValue = (value != null) ? " (default: `%s`)".formatted(value.asString()) : "";
		return "* **`%s`**%s: %s\n".formatted(property.get("name").asString(), defaultValue,
				toMarkdown(property.get("description").asString()));
	}

	/** Formats the text that a description encloses in single quotes as inline code. */
	private static String toMarkdown(String description) {
		return description.replaceAll("(?<![a-z])'([^']+)'(?![a-z])", "`$1`");
	}

}
