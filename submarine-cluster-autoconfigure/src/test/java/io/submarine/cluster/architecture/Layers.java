package io.submarine.cluster.architecture;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;

/**
 * The layers of the library. A package may use the packages of its own layer and of the
 * lower layers, provided that it does not create a cycle. All names are relative to the
 * base package.
 */
final class Layers {

	static final String ROOT = "";

	/** The layers, starting with the lowest. Each name includes its subpackages. */
	private static final List<List<String>> ORDER = List.of(
			// Utilities
			List.of("internal.support"),
			// Shared types and messages
			List.of(ROOT, "internal.protocol", "internal.stats"),
			// The server and its infrastructure
			List.of("internal.state", "internal.security", "internal.transport", "internal.sqllog", "internal.server"),
			// The client
			List.of("internal.client"),
			// The features
			List.of("metadata", "event", "member", "lock", "job", "task", "topic", "workbench", "internal.store",
					"internal.event", "internal.outbox", "internal.member", "internal.lock", "internal.task",
					"internal.topic", "internal.workbench"),
			// The lifecycle and the configuration of an instance
			List.of("internal.instance", "internal.properties"),
			// Support for other libraries
			List.of("session", "ratelimit", "internal.integration", "internal.actuator", "internal.jdbc"),
			// Spring Boot wiring
			List.of("internal.setup", "internal.check", "internal.test", "autoconfigure"));

	private final String base;

	Layers(String base) {
		this.base = base;
	}

	DescribedPredicate<JavaClass> in(String... names) {
		Set<String> wanted = Set.of(names);
		return DescribedPredicate.describe("are in " + String.join(", ", names),
				(type) -> contains(type) && wanted.contains(nameOf(type)));
	}

	DescribedPredicate<JavaClass> inOrBelow(String... names) {
		return DescribedPredicate.describe("are in or below " + String.join(", ", names),
				(type) -> Stream.of(names).anyMatch((name) -> isInOrBelow(type, name)));
	}

	DescribedPredicate<JavaClass> library() {
		return DescribedPredicate.describe("are part of the library", this::contains);
	}

	DescribedPredicate<JavaClass> api() {
		return DescribedPredicate.describe("are part of the API",
				(type) -> contains(type) && !isInOrBelow(type, "internal"));
	}

	/**
	 * Matches the only class that may use a higher layer. The {@code Cluster} interface
	 * returns the API of each feature, and shares its package with the exceptions and
	 * values that those features use.
	 */
	DescribedPredicate<JavaClass> entryPoint() {
		return DescribedPredicate.describe("are the entry point",
				(type) -> type.getName().equals(this.base + ".Cluster"));
	}

	ArchCondition<JavaClass> useNoHigherLayer() {
		return new ArchCondition<>("use no higher layer") {
			@Override
			public void check(JavaClass type, ConditionEvents events) {
				int layer = layerOf(type);
				if (layer < 0) {
					events.add(SimpleConditionEvent.violated(type,
							type.getName() + " is in a package that has no place in the layers"));
					return;
				}
				for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
					JavaClass target = dependency.getTargetClass().getBaseComponentType();
					if (contains(target) && layerOf(target) > layer) {
						events.add(SimpleConditionEvent.violated(dependency, dependency.getDescription()));
					}
				}
			}
		};
	}

	private int layerOf(JavaClass type) {
		return IntStream.range(0, ORDER.size())
			.filter((layer) -> ORDER.get(layer).stream().anyMatch((name) -> isInOrBelow(type, name)))
			.findFirst()
			.orElse(-1);
	}

	private boolean isInOrBelow(JavaClass type, String name) {
		return contains(type) && (nameOf(type) + ".").startsWith(name + ".");
	}

	private boolean contains(JavaClass type) {
		return (type.getPackageName() + ".").startsWith(this.base + ".");
	}

	private String nameOf(JavaClass type) {
		return type.getPackageName().equals(this.base) ? ROOT : type.getPackageName().substring(this.base.length() + 1);
	}

}
