package io.submarine.cluster.internal.support.json;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Copies the {@link UnknownProperties} of a stored value into the value that replaces it.
 * <p>
 * An object inherits from the stored object under the same property name. The elements of
 * an array can move, so they are recognized by their {@code id} property, or else by
 * their content. A changed element without an ID must have kept its index and a property
 * value that no other element has. If an object with unknown properties has disappeared
 * and a similar one has appeared, the merge fails, because a guess would either lose the
 * properties or attach them to the wrong object.
 */
final class JsonMerge {

	private final UnknownProperties unknown;

	/** Deferred, because a copied property would change the content of its new owner. */
	private final List<Runnable> copies = new ArrayList<>();

	private final List<JsonNode> removed = new ArrayList<>();

	private final List<JsonNode> added = new ArrayList<>();

	JsonMerge(UnknownProperties unknown) {
		this.unknown = unknown;
	}

	/**
	 * Adds the unknown properties to {@code changed}.
	 * @throws IllegalArgumentException if the new owner of a property is uncertain
	 */
	void merge(JsonNode stored, JsonNode changed) {
		align(stored, changed);
		Map<Object, Queue<JsonNode>> arrivals = new HashMap<>();
		this.added.forEach((object) -> queue(arrivals, identity(object)).add(object));
		List<JsonNode> orphans = new ArrayList<>();
		for (JsonNode object : this.removed) {
			JsonNode moved = queue(arrivals, identity(object)).poll();
			if (moved != null) {
				inherit(object, moved);
			}
			else if (!this.unknown.of(object).isEmpty() && id(object) == null) {
				orphans.add(object);
			}
		}
		Set<String> newNames = new HashSet<>();
		arrivals.values().forEach((objects) -> objects.forEach((object) -> newNames.addAll(object.propertyNames())));
		if (orphans.stream().anyMatch((orphan) -> orphan.propertyNames().stream().anyMatch(newNames::contains))) {
			throw ambiguous();
		}
		this.copies.forEach(Runnable::run);
	}

	private void align(JsonNode before, JsonNode after) {
		if (before.isObject() && after.isObject()) {
			inherit(before, after);
			Set<String> names = new LinkedHashSet<>(before.propertyNames());
			names.addAll(after.propertyNames());
			names.removeAll(this.unknown.of(before));
			names.forEach((name) -> align(before.path(name), after.path(name)));
		}
		else if (before.isArray() && after.isArray()) {
			alignElements(before, after);
		}
		else {
			collect(before, this.removed);
			collect(after, this.added);
		}
	}

	private void alignElements(JsonNode before, JsonNode after) {
		List<Object> old = before.valueStream().map(this::identity).toList();
		List<Object> now = after.valueStream().map(this::identity).toList();
		Set<Integer> unmatched = IntStream.range(0, now.size())
			.boxed()
			.collect(Collectors.toCollection(LinkedHashSet::new));
		Map<Object, Queue<Integer>> moved = new HashMap<>();
		for (int i = 0; i < now.size(); i++) {
			Queue<Integer> indexes = queue(moved, now.get(i));
			if (i >= old.size() || !old.get(i).equals(now.get(i))) {
				indexes.add(i);
			}
		}
		Map<Object, Set<JsonNode>> variants = new HashMap<>();
		List<Integer> left = new ArrayList<>();
		for (int i = 0; i < old.size(); i++) {
			variants.computeIfAbsent(old.get(i), (identity) -> new HashSet<>()).add(before.get(i));
			Integer partner = (i < now.size() && old.get(i).equals(now.get(i))) ? Integer.valueOf(i)
					: moved.getOrDefault(old.get(i), new ArrayDeque<>(0)).poll();
			if (partner != null) {
				unmatched.remove(partner);
				align(before.get(i), after.get(partner));
			}
			else {
				left.add(i);
			}
		}
		Map<Object, Long> occurrences = count(
				Stream.concat(before.valueStream(), after.valueStream()).flatMap(this::properties));
		for (int i : left) {
			JsonNode element = before.get(i);
			// One of several elements that the class cannot tell apart is gone.
			if (moved.containsKey(old.get(i)) && variants.getOrDefault(old.get(i), Set.of()).size() > 1) {
				throw ambiguous();
			}
			if (id(element) == null && unmatched.contains(i) && sharesUniqueValue(element, after.get(i), occurrences)) {
				unmatched.remove(i);
				align(element, after.get(i));
			}
			else {
				collect(element, this.removed);
			}
		}
		unmatched.forEach((index) -> collect(after.get(index), this.added));
	}

	private boolean sharesUniqueValue(JsonNode before, JsonNode after, Map<Object, Long> occurrences) {
		Set<Object> kept = properties(after).collect(Collectors.toSet());
		return properties(before).anyMatch((one) -> kept.contains(one) && occurrences.getOrDefault(one, 0L) == 2);
	}

	private void inherit(JsonNode before, JsonNode after) {
		for (String name : this.unknown.of(before)) {
			this.copies.add(() -> ((ObjectNode) after).putIfAbsent(name, before.get(name)));
		}
	}

	private void collect(JsonNode node, List<JsonNode> objects) {
		if (node.isObject()) {
			objects.add(node);
			node.propertyStream()
				.filter((property) -> !this.unknown.of(node).contains(property.getKey()))
				.forEach((property) -> collect(property.getValue(), objects));
		}
		else {
			node.forEach((element) -> collect(element, objects));
		}
	}

	private Object identity(JsonNode node) {
		return Objects.requireNonNullElseGet(id(node), () -> content(node));
	}

	private @Nullable Object id(JsonNode node) {
		return (node.hasNonNull("id") && this.unknown.isShared(node, "id")) ? List.of(content(node.get("id"))) : null;
	}

	/** Ignores the order of elements, which a set does not preserve. */
	private Object content(JsonNode node) {
		if (node.isObject()) {
			return properties(node).collect(Collectors.toSet());
		}
		return node.isArray() ? count(node.valueStream().map(this::content)) : node;
	}

	private Stream<Object> properties(JsonNode node) {
		return node.propertyStream()
			.filter((property) -> this.unknown.isShared(node, property.getKey()))
			.map((property) -> List.of(property.getKey(), content(property.getValue())));
	}

	private static Map<Object, Long> count(Stream<Object> items) {
		return items.collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
	}

	private static <T> Queue<T> queue(Map<Object, Queue<T>> queues, Object key) {
		return queues.computeIfAbsent(key, (absent) -> new ArrayDeque<>());
	}

	private static IllegalArgumentException ambiguous() {
		return new IllegalArgumentException("It is unclear whether an element with such properties was changed, or "
				+ "replaced with another element. Give the elements an 'id' property, change only one element in each "
				+ "call, or use put without a condition to discard the properties.");
	}

}
