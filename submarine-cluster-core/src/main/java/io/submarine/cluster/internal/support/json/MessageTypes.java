package io.submarine.cluster.internal.support.json;

import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

import tools.jackson.databind.JsonNode;

import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * Describes the class of a topic message, so that a subscriber can tell another version
 * of its own class from an unrelated class, whose JSON it could also deserialize. A class
 * that has changed still has its simple name, and a class that was renamed still has its
 * fields. A description is never used to load a class.
 * <p>
 * A description consists of a hash of the field names, and the simple names of the class
 * and its superclasses, separated by spaces. A string, a number and a boolean are
 * described by one character. The description of any other value is empty.
 */
public final class MessageTypes {

	private static final String NO_FIELDS = "0";

	private static final ClassValue<String> DESCRIPTIONS = new ClassValue<>() {

		@Override
		protected String computeValue(Class<?> type) {
			Set<String> fields = new TreeSet<>();
			ReflectionUtils.doWithFields(type, (field) -> fields.add(field.getName()),
					(field) -> !Modifier.isStatic(field.getModifiers()) && !field.getName().contains("$"));
			List<String> words = new ArrayList<>();
			words.add(Integer.toUnsignedString(String.join(",", fields).hashCode()));
			for (Class<?> one = type; one != null && !StoredFields.isJdkClass(one); one = one.getSuperclass()) {
				words.add(one.getSimpleName());
			}
			return String.join(" ", words);
		}

	};

	private MessageTypes() {
	}

	public static String describe(Object message) {
		if (message instanceof String || message instanceof Number || message instanceof Boolean) {
			return (message instanceof String) ? "s" : (message instanceof Number) ? "n" : "b";
		}
		Class<?> type = message.getClass();
		return (StoredFields.isJdkClass(type) || type.isArray() || message instanceof Enum || message instanceof Map
				|| message instanceof Collection || message instanceof JsonNode) ? "" : DESCRIPTIONS.get(type);
	}

	/**
	 * Verifies that a deserialized message has the type that its publisher described.
	 * @throws UnreadableValueException if the types are unrelated
	 */
	public static void check(String published, Object message) {
		String own = describe(message);
		if (published.equals(own) || published.isEmpty() || own.isEmpty()
				|| (published.length() == 1) != (own.length() == 1)) {
			return;
		}
		List<String> words = List.of(StringUtils.delimitedListToStringArray(published, " "));
		Class<?> type = message.getClass();
		String name = (words.size() > 1) ? words.get(1) : "another JSON type";
		boolean renamed = !words.get(0).equals(NO_FIELDS) && own.startsWith(words.get(0) + " ")
				&& !hasSibling(type, name);
		if (!renamed && !words.contains(type.getSimpleName())) {
			throw new UnreadableValueException(("The message was published as %s, which is not a version of %s. Use a "
					+ "separate topic for each type, or subscribe to a common supertype that is annotated with "
					+ "@JsonTypeInfo.")
				.formatted(StringUtils.truncate(name), type.getName()));
		}
	}

	/** Returns whether a sealed interface of the class permits a class with the name. */
	private static boolean hasSibling(Class<?> type, String name) {
		return ClassUtils.getAllInterfacesForClassAsSet(type)
			.stream()
			.filter(Class::isSealed)
			.flatMap((sealed) -> List.of(sealed.getPermittedSubclasses()).stream())
			.anyMatch((sibling) -> sibling.getSimpleName().equals(name));
	}

}
