package io.submarine.cluster.internal.support.json;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Finds the properties of a stored JSON value that a class ignores when it reads the
 * value.
 * <p>
 * A property that the class does not write again is not necessarily unknown. It may be an
 * alias, or have a value that the class omits. Jackson does not reliably report what it
 * skips, so each such property is replaced with a probe, which a class that reads the
 * property either rejects or writes again.
 */
final class UnknownProperties {

	private static final String PROBE = "submarine-probe-7c1e";

	final JsonNode stored;

	private final UnaryOperator<JsonNode> rewrite;

	private final IdentityHashMap<JsonNode, Set<String>> unknown = new IdentityHashMap<>();

	private final Set<String> sharedNames = new HashSet<>();

	/**
	 * Examines a stored value.
	 * @param rewrite deserializes JSON to the class, and serializes the result
	 */
	UnknownProperties(JsonNode stored, UnaryOperator<JsonNode> rewrite) {
		this.stored = stored;
		this.rewrite = rewrite;
		Map<String, Integer> surplus = new HashMap<>();
		Set<String> written = new HashSet<>();
		visit(rewrite.apply(stored), "", (path, property) -> {
			surplus.merge(path, -1, Integer::sum);
			written.add(property.name());
		});
		visit(stored, "", (path, property) -> surplus.merge(path, 1, Integer::sum));
		List<Property> suspects = new ArrayList<>();
		visit(stored, "", (path, property) -> {
			if (surplus.getOrDefault(path, 0) > 0) {
				suspects.add(property);
			}
			if (written.contains(property.name())) {
				this.sharedNames.add(property.name());
			}
		});
		if (!suspects.isEmpty() && !addIfIgnored(suspects)) {
			// Objects with the same property names presumably have the same class.
			suspects.stream()
				.collect(Collectors.groupingBy((one) -> List.of(one.name(), one.owner().propertyNames())))
				.values()
				.forEach(this::addIfIgnored);
		}
	}

	private static void visit(JsonNode node, String path, BiConsumer<String, Property> visitor) {
		if (node instanceof ObjectNode object) {
			object.forEachEntry((name, value) -> {
				String inner = path + "/" + name;
				visitor.accept(inner, new Property(object, name, value));
				visit(value, inner, visitor);
			});
		}
		else {
			node.forEach((element) -> visit(element, path, visitor));
		}
	}

	private boolean addIfIgnored(List<Property> properties) {
		properties.forEach((one) -> one.owner().putArray(one.name()).addArray().add(PROBE));
		try {
			if (this.rewrite.apply(this.stored).toString().contains(PROBE)) {
				return false;
			}
		}
		catch (RuntimeException ex) {
			return false;
		}
		finally {
			properties.forEach((one) -> one.owner().set(one.name(), one.value()));
		}
		for (Property one : properties) {
			this.unknown.computeIfAbsent(one.owner(), (owner) -> new LinkedHashSet<>()).add(one.name());
		}
		return true;
	}

	boolean isEmpty() {
		return this.unknown.isEmpty();
	}

	/** Returns the names of the unknown properties of an object of the stored value. */
	Set<String> of(JsonNode object) {
		return this.unknown.getOrDefault(object, Set.of());
	}

	/**
	 * Returns whether a property can be used to compare a stored object with a new one.
	 * That excludes the properties that only one version of the class has.
	 */
	boolean isShared(JsonNode object, String name) {
		return this.sharedNames.contains(name) && !of(object).contains(name);
	}

	private record Property(ObjectNode owner, String name, JsonNode value) {

	}

}
