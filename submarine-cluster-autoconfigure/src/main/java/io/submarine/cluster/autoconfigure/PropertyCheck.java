package io.submarine.cluster.autoconfigure;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

import io.submarine.cluster.internal.node.ClusterStartException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.PlaceholderResolutionException;
import org.springframework.util.StringUtils;

/**
 * Finds the mistakes in properties that Spring accepts without a word: a placeholder
 * without a value, which becomes the text of the property, and a misspelt name, which
 * leaves the default in force.
 */
final class PropertyCheck {

	private static final Logger log = LoggerFactory.getLogger(PropertyCheck.class);

	private static final List<String> PREFIXES = List.of("submarine.server.", "submarine.cluster.",
			"submarine.interpreter.", "workbench.server.", "workbench.cluster.");

	/** The properties that users set. */
	private static final List<String> DOCUMENTED = Stream
		.concat(Stream.of(ClusterName.values())
			.flatMap((name) -> Stream.concat(Stream.of(name.addressProperty()),
					names(name.prefix(), ClusterProperties.class))),
				names(InterpreterProperties.PREFIX, InterpreterProperties.class))
		.toList();

	/** Also those that the library sets. */
	private static final List<String> KNOWN = Stream
		.of(DOCUMENTED.stream(), names(InterpreterProperties.PREFIX, InterpreterProperties.Start.class),
				Stream.of(ClusterName.values()).map((name) -> name.property(ClusterName.ISOLATED)))
		.flatMap((names) -> names)
		.toList();

	/** The variables that Kubernetes sets for each service of a namespace. */
	private static final Pattern SERVICE_VARIABLE = Pattern
		.compile(".+\\.(service\\.(host|port.*)|port([.\\[]\\d.*)?)");

	/** Kubernetes leaves a reference to a missing variable as it is. */
	private static final Pattern KUBERNETES_REFERENCE = Pattern.compile("\\$\\([A-Z_][A-Z0-9_]*\\)");

	private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^:}$]+)");

	private static final Pattern WORDS_FOR_THE_LIST = Pattern
		.compile("add?r.*|servers?|peers|nodes|hosts|members|seeds");

	private final Environment environment;

	PropertyCheck(Environment environment) {
		this.environment = environment;
	}

	private static Stream<String> names(String prefix, Class<?> properties) {
		return Stream.of(properties.getRecordComponents()).flatMap((component) -> {
			String name = prefix + "." + DataObjectPropertyName.toDashedForm(component.getName());
			return component.getType().isRecord() ? names(name, component.getType()) : Stream.of(name);
		});
	}

	/** Refuses misspelt names, and placeholders in the properties that a cluster uses. */
	void refuseMistakes(ClusterName cluster) {
		for (String name : unknownNames()) {
			String meant = meant(name);
			if (meant != null) {
				throw new ClusterStartException("There is no property %s, so it would have no effect".formatted(name),
						"Write %s if you mean that. Otherwise remove the property, or give it another prefix."
							.formatted(meant));
			}
		}
		for (String property : KNOWN) {
			boolean used = property.equals(cluster.addressProperty())
					|| Stream.of(cluster.prefix(), ClusterProperties.PREFIX, InterpreterProperties.PREFIX)
						.anyMatch(property::startsWith);
			String placeholder = used ? unresolved(property) : null;
			if (placeholder != null) {
				throw new ClusterStartException(
						"%s has the placeholder %s, which has no value".formatted(property, placeholder),
						"Set that variable or property for this process, or correct %s.".formatted(property));
			}
		}
	}

	void warnOfUnknownNames() {
		List<String> ignored = unknownNames().stream().filter(PropertyCheck::hasOurPrefix).toList();
		if (!ignored.isEmpty()) {
			log.warn("These properties are unknown, and have no effect on the cluster: {}", String.join(", ", ignored));
		}
	}

	/** A placeholder without a value, but never the rest, which may be a secret. */
	@Nullable String unresolved(String property) {
		for (String value : rawValues(property)) {
			try {
				Matcher reference = KUBERNETES_REFERENCE.matcher(this.environment.resolveRequiredPlaceholders(value));
				if (reference.find()) {
					return shown(property, value, reference.group());
				}
			}
			catch (PlaceholderResolutionException ex) {
				return shown(property, value, "${%s}".formatted(ex.getPlaceholder()));
			}
		}
		return null;
	}

	/** What looks like a placeholder within a secret may be a part of that secret. */
	private static String shown(String property, String value, String placeholder) {
		return (property.endsWith(".secret") && !value.equals(placeholder))
				? "${...} or $(...) (for a secret with such characters, use %s-file)".formatted(property) : placeholder;
	}

	/** The value in force, or its elements, with their placeholders. */
	private List<String> rawValues(String property) {
		return rawValues(ConfigurationPropertySources.get(this.environment), property);
	}

	private static List<String> rawValues(Iterable<ConfigurationPropertySource> sources, String property) {
		List<String> values = new ArrayList<>();
		new Binder(sources, (value) -> {
			values.add(String.valueOf(value));
			return "";
		}).bind(property, Bindable.listOf(String.class));
		return values;
	}

	/** The names in the environment that resemble ours, and that nothing reads. */
	private Set<String> unknownNames() {
		Set<String> unknown = new TreeSet<>();
		for (ConfigurationPropertySource source : ConfigurationPropertySources.get(this.environment)) {
			if (source instanceof IterableConfigurationPropertySource names) {
				boolean variables = source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource;
				names.stream()
					.map(ConfigurationPropertyName::toString)
					.filter((name) -> !(variables && SERVICE_VARIABLE.matcher(name).matches()))
					.map((name) -> name.replaceFirst("(\\[\\d+]|\\.\\d+)$", ""))
					.filter((name) -> resemblesOurs(name) && !isKnown(name, variables) && !isEmptyGroup(name))
					.forEach(unknown::add);
			}
		}
		if (!unknown.isEmpty()) {
			// As in "secret: ${SUBMARINE_CLUSTER_SECRET}".
			// A value that is overridden counts too.
			StreamSupport.stream(ConfigurationPropertySources.get(this.environment).spliterator(), false)
				.flatMap(
						(source) -> KNOWN.stream().flatMap((property) -> rawValues(List.of(source), property).stream()))
				.flatMap((value) -> PLACEHOLDER.matcher(value).results())
				.forEach((used) -> unknown.removeIf((name) -> letters(name).equals(letters(used.group(1)))));
		}
		return unknown;
	}

	private static boolean resemblesOurs(String name) {
		String root = withoutSpring(name).replaceFirst("[.-].*", "");
		return name.contains(".") && (distance(root, "submarine") <= 2 || distance(root, "workbench") <= 2);
	}

	/** A wrong indentation in YAML puts properties there. */
	private static String withoutSpring(String name) {
		return name.replaceFirst("^spring\\.", "");
	}

	/** Spring ignores dashes. A variable may also have an underscore for each. */
	private static boolean isKnown(String name, boolean variable) {
		return KNOWN.stream()
			.anyMatch((known) -> known.replace("-", "").equals(name.replace("-", ""))
					|| (variable && known.replace('-', '.').equals(name)));
	}

	/** In YAML, a group whose properties are all commented out. */
	private boolean isEmptyGroup(String name) {
		return KNOWN.stream().anyMatch((known) -> known.startsWith(name + "."))
				&& rawValues(name).stream().allMatch(String::isEmpty);
	}

	private static boolean hasOurPrefix(String name) {
		return PREFIXES.stream().anyMatch(name::startsWith);
	}

	/** The property of which an unknown name is a near miss, or {@code null}. */
	private @Nullable String meant(String unknown) {
		String name = withoutSpring(unknown);
		String nearest = Collections.min(DOCUMENTED,
				Comparator.comparingInt((known) -> distance(letters(name), letters(known))));
		// Two changes turn a short word into any other.
		if (distance(letters(name), letters(nearest)) <= ((lastWord(nearest).length() <= 4) ? 1 : 2)) {
			return nearest;
		}
		// Applications have their own properties under "workbench", for example.
		if (!hasOurPrefix(name) && !name.matches("submarine\\.[^.]+")) {
			return null;
		}
		ClusterName cluster = name.startsWith("workbench.") ? ClusterName.WORKBENCH : ClusterName.SUBMARINE;
		if (WORDS_FOR_THE_LIST.matcher(lastWord(name)).matches() && !name.startsWith(InterpreterProperties.PREFIX)
				&& !name.startsWith(cluster.property("member.")) && !cluster.isListed(this.environment)) {
			return cluster.addressProperty();
		}
		return DOCUMENTED.stream()
			.filter((known) -> isLongerOrShorter(name, known) || isInAnotherGroup(name, known, cluster))
			.min(Comparator.comparingInt((known) -> distance(letters(name), letters(known))))
			.orElse(null);
	}

	/** Such as "data-directory" for "data-dir". */
	private static boolean isLongerOrShorter(String name, String known) {
		return hasOurPrefix(name)
				&& (letters(name).startsWith(letters(known)) || letters(known).startsWith(letters(name)));
	}

	/**
	 * Such as "cluster.secret" for "cluster.security.secret". Any group may be enabled.
	 */
	private static boolean isInAnotherGroup(String name, String known, ClusterName cluster) {
		return (known.startsWith(cluster.prefix()) || known.equals(cluster.addressProperty()))
				&& !lastWord(known).equals("enabled") && !known.startsWith(cluster.property("member."))
				&& Stream.of(lastWord(known), lastWord(known).replace('-', '.'), letters(lastWord(known)))
					.anyMatch((word) -> name.endsWith("." + word));
	}

	private static String lastWord(String name) {
		return name.substring(name.lastIndexOf('.') + 1);
	}

	private static String letters(String name) {
		return StringUtils.deleteAny(name, "._-").toLowerCase(Locale.ROOT);
	}

	/** The edit distance, in which swapping two neighbours is one change. */
	private static int distance(String first, String second) {
		int[][] changes = new int[first.length() + 1][second.length() + 1];
		for (int i = 0; i <= first.length(); i++) {
			for (int j = 0; j <= second.length(); j++) {
				if (i == 0 || j == 0) {
					changes[i][j] = i + j;
					continue;
				}
				changes[i][j] = Math.min(Math.min(changes[i - 1][j], changes[i][j - 1]) + 1,
						changes[i - 1][j - 1] + ((first.charAt(i - 1) == second.charAt(j - 1)) ? 0 : 1));
				if (i > 1 && j > 1 && first.charAt(i - 1) == second.charAt(j - 2)
						&& first.charAt(i - 2) == second.charAt(j - 1)) {
					changes[i][j] = Math.min(changes[i][j], changes[i - 2][j - 2] + 1);
				}
			}
		}
		return changes[first.length()][second.length()];
	}

}
