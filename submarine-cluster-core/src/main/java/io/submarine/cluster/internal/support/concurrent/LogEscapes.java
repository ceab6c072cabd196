package io.submarine.cluster.internal.support.concurrent;

import java.util.Collections;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * Escapes line breaks and other control characters in everything that the library logs.
 * Names, keys and the messages of exceptions can contain text from an application's
 * users, who could otherwise forge log lines or send commands to a terminal.
 */
final class LogEscapes {

	private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}&&[^\\t]]");

	private LogEscapes() {
	}

	static String escape(String text) {
		return CONTROL.matcher(text).replaceAll((match) -> Matcher.quoteReplacement(switch (match.group()) {
			case "\n" -> "\\n";
			case "\r" -> "\\r";
			default -> "\\u" + HexFormat.of().toHexDigits(match.group().charAt(0));
		}));
	}

	/**
	 * Returns the exception itself if all its messages are harmless. Otherwise, returns a
	 * copy with the same stack traces, because a message cannot be changed.
	 */
	static Throwable escape(Throwable failure) {
		return escape(failure, Collections.newSetFromMap(new IdentityHashMap<>()));
	}

	// An exception that is returned unchanged is recognized by its identity.
	@SuppressWarnings("ReferenceEquality")
	private static Throwable escape(Throwable failure, Set<Throwable> enclosing) {
		if (!enclosing.add(failure)) {
			return new Escaped("circular reference to " + failure.getClass().getName(), null);
		}
		Throwable original = failure.getCause();
		Throwable cause = (original != null) ? escape(original, enclosing) : null;
		List<Throwable> suppressed = Stream.of(failure.getSuppressed()).map((each) -> escape(each, enclosing)).toList();
		enclosing.remove(failure);
		if (cause == original && suppressed.equals(List.of(failure.getSuppressed()))
				&& !CONTROL.matcher(failure.toString()).find()) {
			return failure;
		}
		Throwable copy = new Escaped(escape(failure.toString()), cause);
		copy.setStackTrace(failure.getStackTrace());
		suppressed.forEach(copy::addSuppressed);
		return copy;
	}

	/** Stands in for an exception, whose class and message are its message. */
	private static final class Escaped extends Exception {

		private static final long serialVersionUID = 1L;

		Escaped(String description, @Nullable Throwable cause) {
			super(description, cause);
		}

	}

}
