package io.submarine.cluster.autoconfigure;

import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

import tools.jackson.databind.JsonNode;

/** Writes {@code docs/properties.md} from the configuration metadata. */
final class PropertiesPage {

	private final StringBuilder text = new StringBuilder(
			"""
					# Properties

					Made from the library's configuration metadata, which your editor shows as well. [configuration.md](configuration.md)
					explains what belongs together.
					""");

	private final List<JsonNode> properties;

	private PropertiesPage(List<JsonNode> properties) {
		this.properties = properties;
	}

	static String of(List<JsonNode> properties) {
		PropertiesPage page = new PropertiesPage(properties);
		page.table("Clusters", (name) -> name.endsWith(".server.addr"));
		String prefix = ClusterProperties.PREFIX + ".";
		page.table("This process in a cluster", (name) -> name.startsWith(prefix) && isDirect(name, prefix));
		properties.stream()
			.map((property) -> property.get("name").asString())
			.filter((name) -> name.startsWith(prefix) && !isDirect(name, prefix))
			.map((name) -> name.substring(0, name.indexOf('.', prefix.length()) + 1))
			.distinct()
			.sorted()
			.forEach((group) -> page.table("`" + group + "*`", (name) -> name.startsWith(group)));
		page.table("Apache Submarine's names", (name) -> name.startsWith("submarine.interpreter."));
		page.table("Actuator", (name) -> name.startsWith("management."));
		page.text
			.append("""

					The properties of the cluster `workbench-server` begin with `workbench.cluster.`. Those you do not set are taken from
					`submarine.cluster.`, with [two exceptions](submarine.md#two-clusters-in-one-process).

					A `ClusterCustomizer` bean changes options that have no property: see [configuration.md](configuration.md#other-options).
					""");
		return page.text.toString();
	}

	private static boolean isDirect(String name, String prefix) {
		return name.indexOf('.', prefix.length()) < 0;
	}

	private void table(String title, Predicate<String> wanted) {
		this.text.append("\n## %s\n\n| property | default | meaning |\n|---|---|---|\n".formatted(title));
		this.properties.stream()
			.filter((property) -> wanted.test(property.get("name").asString()))
			.sorted(Comparator.comparing((property) -> property.get("name").asString()))
			.map(PropertiesPage::row)
			.forEach(this.text::append);
	}

	private static String row(JsonNode property) {
		JsonNode value = property.get("defaultValue");
		return "| `%s` | %s | %s |\n".formatted(property.get("name").asString(),
				(value != null) ? "`" + value.asString() + "`" : "", meaning(property.get("description").asString()));
	}

	/** What descriptions put into quotes is code. */
	private static String meaning(String description) {
		return description.replaceAll("(?<![a-z])'([^']+)'(?![a-z])", "`$1`");
	}

}
