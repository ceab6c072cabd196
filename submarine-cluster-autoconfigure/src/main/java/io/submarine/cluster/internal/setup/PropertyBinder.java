package io.submarine.cluster.internal.setup;

import java.io.File;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.regex.Pattern;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.check.PropertyCheck;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties;
import io.submarine.cluster.internal.properties.ServerAddresses;
import io.submarine.cluster.internal.properties.WorkbenchClusterProperties;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Checks and binds the properties of a cluster. The workbench cluster shares the values
 * of the submarine cluster, except for its {@link WorkbenchClusterProperties}.
 */
public final class PropertyBinder {

	/**
	 * The result for each environment, which conditions and beans share. It is reused
	 * only while the values are unchanged, because a post-processor can add or decrypt
	 * properties after the conditions have been evaluated.
	 */
	private static final Map<Environment, Bound> BOUND = Collections.synchronizedMap(new WeakHashMap<>());

	/** Matches the properties for which almost any text is a valid name or path. */
	private static final Pattern FREE_TEXT = Pattern
		.compile(".*\\.(data-dir|restore-from|secret-file|bundle|environment|id|namespace)");

	/** Matches what a properties file or an env file leaves in a value. */
	private static final Pattern STRAY_TEXT = Pattern.compile("(?s)^([\"']).*\\1$|^[\\s\\h]|[\\s\\h]\\z|\\s#");

	private PropertyBinder() {
	}

	public static ClusterProperties bind(ClusterName name, Environment environment) {
		PropertyCheck check = new PropertyCheck(environment);
		check.rejectMistakes(name);
		Map<String, List<String>> values = check.configuredValues();
		Bound bound = BOUND.get(environment);
		if (bound == null || !bound.values().equals(values)) {
			values.forEach((property, texts) -> texts.forEach((text) -> rejectStrayText(property, text)));
			bound = new Bound(values,
					Binder.get(environment).bindOrCreate(ClusterProperties.PREFIX, ClusterProperties.class));
			BOUND.put(environment, bound);
		}
		ClusterProperties shared = bound.properties();
		return (name == ClusterName.WORKBENCH) ? bindWorkbench(environment, shared) : shared;
	}

	/**
	 * Rejects a value that would silently select another directory or cluster. Correcting
	 * it instead would hide the data that is stored under the value as it is written. A
	 * path that exists is accepted for the same reason.
	 */
	private static void rejectStrayText(String property, String text) {
		if (FREE_TEXT.matcher(property).matches() && !text.isBlank() && STRAY_TEXT.matcher(text).find()
				&& !new File(text).exists()) {
			throw new ClusterStartException(
					"%s is [%s], which includes surrounding quotes, surrounding whitespace or a comment."
						.formatted(property, text),
					"Remove them. In a properties file or an env file, they are part of the value.");
		}
	}

	private static ClusterProperties bindWorkbench(Environment environment, ClusterProperties shared) {
		String self = shared.self();
		String bind = shared.bindAddress();
		if (ClusterName.SUBMARINE.isWanted(environment)) {
			// The servers of the two clusters cannot use the same port.
			if (self != null && !ModeSetup.of(ClusterName.WORKBENCH, environment, shared).canInheritSelf(self)) {
				self = null;
			}
			if (bind != null && ServerAddresses.hasPort(bind)) {
				bind = bind.strip().replaceAll("^\\[|]?:\\d+$", "");
			}
		}
		return WorkbenchClusterProperties.of(environment).applyTo(shared, self, bind);
	}

	private record Bound(Map<String, List<String>> values, ClusterProperties properties) {
	}

}
