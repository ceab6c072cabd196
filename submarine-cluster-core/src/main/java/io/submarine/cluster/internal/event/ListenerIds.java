package io.submarine.cluster.internal.event;

import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

import com.google.common.hash.Hashing;

/**
 * Assigns listener IDs. An ID that is set in the annotation takes precedence. Otherwise
 * the ID is derived from the bean name and the method name. If the derived ID is invalid
 * or not unique, a hash of the method signature is appended. The hash is the same on
 * every instance and across restarts.
 */
final class ListenerIds {

	private static final int HASH_CHARS = 16;

	private static final int MAX_NAME = 100 - 1 - HASH_CHARS;

	/**
	 * The IDs that more than one method would use. IDs are compared in lowercase because
	 * they are also used as file names, and a file system may be case-insensitive.
	 */
	private final Set<String> ambiguous = new HashSet<>();

	ListenerIds(List<ListenerMethod> methods) {
		Set<String> once = new HashSet<>();
		for (ListenerMethod method : methods) {
			String given = method.resolve(method.annotation.id());
			String id = lower(given.isEmpty() ? name(method) : given);
			if (!once.add(id)) {
				this.ambiguous.add(id);
			}
		}
	}

	String of(ListenerMethod listener) {
		String given = listener.resolve(listener.annotation.id());
		if (!given.isEmpty()) {
			return given;
		}
		String name = name(listener);
		// Methods with an @Order share one listener, so their ID does not have to be
		// unique.
		boolean own = listener.order() != null || !this.ambiguous.contains(lower(name));
		if (own && ListenerContainer.isId(name)) {
			return name;
		}
		Method method = listener.method;
		String parameters = Arrays.stream(method.getParameterTypes())
			.map(Class::getSimpleName)
			.collect(Collectors.joining("-"));
		String signature = listener.bean + "." + method.getName()
				+ Arrays.stream(method.getParameterTypes()).map(Class::getName).toList();
		String readable = clean(name + "-" + parameters).replaceFirst("^[^A-Za-z0-9]+", "");
		String hash = Hashing.sha256().hashString(signature, StandardCharsets.UTF_8).toString();
		return readable.substring(0, Math.min(readable.length(), MAX_NAME)) + "-" + hash.substring(0, HASH_CHARS);
	}

	private static String name(ListenerMethod listener) {
		return clean(listener.bean + "." + listener.method.getName());
	}

	private static String clean(String text) {
		return text.replaceAll("[^A-Za-z0-9._-]", "_");
	}

	private static String lower(String id) {
		return id.toLowerCase(Locale.ROOT);
	}

}
