package io.submarine.cluster.internal.lock;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * Detects lock names that contain the result of {@link Object#toString()}. A name is
 * rejected only if its hash code is certain to be an identity hash code. A class with its
 * own {@code hashCode} can produce stable names, and user input can resemble such a
 * result, so other matches cause a warning. This class is thread-safe.
 */
final class UnstableNames {

	private static final Logger logger = Loggers.get(UnstableNames.class);

	private static final Pattern IDENTITY = Pattern.compile(
			"(\\[[A-Z][\\w$.]{0,200}+;?|(?<![\\w$.])(?:[\\w$]{1,99}+\\.){1,20}[A-Z][\\w$]{0,200}+)@[0-9a-f]{5,8}(?![\\w.])");

	private final LogLimiter warning = new LogLimiter();

	void check(String name) {
		if (name.indexOf('@') < 0) {
			return;
		}
		Matcher identity = IDENTITY.matcher(name);
		if (!identity.find()) {
			return;
		}
		if (hasIdentityHashCode(identity.group(1))) {
			throw new NotAppliedException(Reason.INVALID_REQUEST,
					("The name of a lock or an election contains '%s', which is the identity hash code of an object "
							+ "without a toString() method. Other instances would use a different name, so the lock would "
							+ "not exclude them. Build the name from the properties of the object.")
						.formatted(identity.group()),
					null);
		}
		if (this.warning.once()) {
			logger
				.warn("A lock name contains '{}', which looks like an object without a toString() method. Equal objects "
						+ "can then select different locks, which do not exclude each other. Build the name or the key from "
						+ "the properties of the object. This warning is logged only once.", identity.group());
		}
	}

	private static boolean hasIdentityHashCode(String typeName) {
		try {
			Class<?> type = Class.forName(typeName, false, Thread.currentThread().getContextClassLoader());
			return type.getMethod("hashCode").getDeclaringClass() == Object.class;
		}
		catch (ReflectiveOperationException | LinkageError ex) {
			return false;
		}
	}

}
