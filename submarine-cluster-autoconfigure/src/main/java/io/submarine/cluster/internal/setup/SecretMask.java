package io.submarine.cluster.internal.setup;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

import io.submarine.cluster.internal.properties.ClusterProperties;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Recognizes the properties that reveal a shared secret. The name is not enough, because
 * a secret also appears in the variable that a placeholder refers to, in the command
 * line, and in {@code SPRING_APPLICATION_JSON}.
 */
public final class SecretMask {

	private static final String SECRET = ClusterProperties.PREFIX + ".security.secret";

	private final List<String> secrets;

	public SecretMask(Environment environment) {
		Binder binder = Binder.get(environment);
		List<String> texts = new ArrayList<>(binder.bind(SECRET, Bindable.listOf(String.class)).orElseGet(List::of));
		try {
			binder.bind(SECRET + "-file", Path.class).ifBound((file) -> texts.addAll(ClusterSecrets.lines(file)));
		}
		catch (IllegalArgumentException ex) {
			// A cluster that needs the file reports why it cannot be read.
		}
		// A very short text would hide unrelated values.
		this.secrets = texts.stream().map(String::strip).filter((text) -> text.length() >= 8).toList();
	}

	public boolean hides(String key, @Nullable Object value) {
		return key.toLowerCase(Locale.ROOT).matches("submarine[._]cluster[._]security[._]secret([\\[_]\\d+[]_]?)?")
				|| this.secrets.stream().anyMatch(String.valueOf(value)::contains);
	}

}
