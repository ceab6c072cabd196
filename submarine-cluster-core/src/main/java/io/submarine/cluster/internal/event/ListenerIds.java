package io.submarine.cluster.internal.event;

import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses the ids of listeners: that of the annotation, or the names of bean and method.
 * If these are no valid or unique id, a hash of the signature is added, which is the same
 * in each process.
 */
final class ListenerIds {

	private static final int HASH_BYTES = 8;

	private static final int MAX_NAME = 100 - 1 - 2 * HASH_BYTES;

	/** In lower case, because an id is also a file name. */
	private final Set<String> ambiguous = new HashSet<>();

	ListenerIds(List<ListenerMethod> methods) {
		Set<String> once = new HashSet<>();
		for (ListenerMethod method : methods) {
			String given = method.resolve(method.annotation().id());
			String id = lower(given.isEmpty() ? name(method) : given);
			if (!once.add(id)) {
				this.ambiguous.add(id);
			}
		}
	}

	String of(ListenerMethod listener) {
		String given = listener.resolve(listener.annotation().id());
		if (!given.isEmpty()) {
			return given;
		}
		String name = name(listener);
		// Methods with an order share one listener.
		boolean own = listener.order() != null || !this.ambiguous.contains(lower(name));
		if (own && ListenerContainer.isId(name)) {
			return name;
		}
		Method method = listener.method();
		String parameters = Arrays.stream(method.getParameterTypes())
			.map(Class::getSimpleName)
			.collect(Collectors.joining("-"));
		String signature = listener.bean() + "." + method.getName()
				+ Arrays.stream(method.getParameterTypes()).map(Class::getName).toList();
		String readable = clean(name + "-" + parameters).replaceFirst("^[^A-Za-z0-9]+", "");
		return readable.substring(0, Math.min(readable.length(), MAX_NAME)) + "-" + hash(signature);
	}

	private static String name(ListenerMethod listener) {
		return clean(listener.bean() + "." + listener.method().getName());
	}

	private static String clean(String text) {
		return text.replaceAll("[^A-Za-z0-9._-]", "_");
	}

	private static String lower(String id) {
		return id.toLowerCase(Locale.ROOT);
	}

	private static String hash(String text) {
		try {
			byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
			return HexFormat.of().formatHex(hash, 0, HASH_BYTES);
		}
		catch (NoSuchAlgorithmException ex) {
			throw new IllegalStateException(ex);
		}
	}

}
