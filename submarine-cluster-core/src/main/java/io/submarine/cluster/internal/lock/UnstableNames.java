package io.submarine.cluster.internal.lock;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * Warns once if a lock name contains the result of {@link Object#toString()}. The name is
 * not rejected, because it may come from user input that only resembles such a result.
 * This class is thread-safe.
 */
final class UnstableNames {

	private static final Logger logger = Loggers.get(UnstableNames.class);

	private static final Pattern IDENTITY = Pattern.compile("[.\\[][A-Z][\\w$]*+;?@[0-9a-f]{5,8}(?![\\w.])");

	private final LogLimiter warning = new LogLimiter();

	void check(String name) {
		if (name.indexOf('@') < 0) {
			return;
		}
		Matcher identity = IDENTITY.matcher(name);
		if (identity.find() && this.warning.once()) {
			logger
				.warn("A lock name contains '{}', which looks like an object without a toString() method. Equal objects "
						+ "can then select different locks, which do not exclude each other. Build the name or the key from "
						+ "the properties of the object. This warning is logged only once.", identity.group());
		}
	}

}
