package io.submarine.cluster.internal.task;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Compares stored JSON with the JSON that a type writes after reading it, to find what
 * the type has dropped or changed. Added properties are no loss.
 * <p>
 * A missing property is harmless if the type has read it, as with an alias. A changed
 * property is harmless if the type has not read it, as with a computed property.
 */
final class DataLoss {

	private static final ObjectReader JSON = JsonMapper.shared()
		.reader(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

	private static final String PROBE = "submarine-probe-5d2a";

	private final JsonNode root;

	private final UnaryOperator<byte[]> rewrite;

	/** Avoids a probe for each element of a long list. */
	private final Set<List<Object>> harmless = new HashSet<>();

	private DataLoss(JsonNode root, UnaryOperator<byte[]> rewrite) {
		this.root = root;
		this.rewrite = rewrite;
	}

	/**
	 * Verifies that nothing is lost. Accepts any data that is not JSON.
	 * @param rewrite deserializes data to the type, and serializes the result
	 * @throws IllegalArgumentException if a part of the stored data is lost
	 */
	static void check(byte[] stored, byte[] rewritten, UnaryOperator<byte[]> rewrite) {
		String loss;
		try {
			loss = Arrays.equals(stored, rewritten) ? null
					: new DataLoss(JSON.readTree(stored), rewrite).find(JSON.readTree(rewritten));
		}
		catch (JacksonException ex) {
			return;
		}
		if (loss != null) {
			throw new IllegalArgumentException("The value at $" + loss + " would be dropped or changed.");
		}
	}

	private @Nullable String find(JsonNode rewritten) {
		return find(this.root, rewritten);
	}

	/** Returns the path of the first loss, or null if there is none. */
	private @Nullable String find(JsonNode stored, JsonNode rewritten) {
		if (stored instanceof ObjectNode object && rewritten.isObject()) {
			for (String name : List.copyOf(object.propertyNames())) {
				String loss = find(object.path(name), rewritten.path(name));
				if (loss != null && !isHarmless(object, name, rewritten.has(name))) {
					return "." + name + loss;
				}
			}
			return null;
		}
		if (stored.isArray() && rewritten.isArray() && stored.size() == rewritten.size()) {
			for (int i = 0; i < stored.size(); i++) {
				String loss = find(stored.path(i), rewritten.path(i));
				if (loss != null) {
					// A set can have another order.
					return elements(stored).equals(elements(rewritten)) ? null : "[" + i + "]" + loss;
				}
			}
			return null;
		}
		return (stored.isNull() || isSameValue(stored, rewritten)) ? null : "";
	}

	private static Set<JsonNode> elements(JsonNode array) {
		return array.valueStream().collect(Collectors.toSet());
	}

	private static boolean isSameValue(JsonNode stored, JsonNode rewritten) {
		if (stored.isNumber() && rewritten.isNumber()) {
			return stored.decimalValue().compareTo(rewritten.decimalValue()) == 0;
		}
		return stored.isValueNode() && rewritten.isValueNode() && stored.asString().equals(rewritten.asString());
	}

	private boolean isHarmless(ObjectNode owner, String name, boolean written) {
		// Objects with the same property names presumably have the same class.
		List<Object> property = List.of(name, written, owner.propertyNames());
		return this.harmless.contains(property) || (isRead(owner, name) != written && this.harmless.add(property));
	}

	/** A type that reads a property either rejects the probe or writes it again. */
	private boolean isRead(ObjectNode owner, String name) {
		JsonNode value = owner.path(name);
		owner.putArray(name).addArray().add(PROBE);
		try {
			byte[] probed = this.rewrite.apply(JsonMapper.shared().writeValueAsBytes(this.root));
			return new String(probed, StandardCharsets.UTF_8).contains(PROBE);
		}
		catch (RuntimeException ex) {
			return true;
		}
		finally {
			owner.set(name, value);
		}
	}

}
