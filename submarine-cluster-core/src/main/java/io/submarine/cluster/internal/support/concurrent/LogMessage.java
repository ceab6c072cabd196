package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.MDC;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NormalizedParameters;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * A call of a logger, together with the name and the MDC of the calling thread.
 */
public record LogMessage(Logger target, Level level, @Nullable Marker marker, String pattern, List<String> arguments,
		@Nullable Throwable cause, String thread, Map<String, String> context, long nanos) {

	/**
	 * Captures a call on the current thread. The arguments are converted to text
	 * immediately, because they may change or may be confined to this thread.
	 */
	public static LogMessage of(Logger target, Level level, @Nullable Marker marker, @Nullable String pattern,
			Object @Nullable [] arguments, @Nullable Throwable cause) {
		NormalizedParameters call = NormalizedParameters.normalize(pattern, arguments, cause);
		List<String> texts = new ArrayList<>();
		if (call.getArguments() != null) {
			for (Object argument : call.getArguments()) {
				texts.add(MessageFormatter.basicArrayFormat("{}", new Object[] { argument }));
			}
		}
		return new LogMessage(target, level, marker, String.valueOf(pattern), texts, call.getThrowable(),
				Thread.currentThread().getName(), Objects.requireNonNullElse(MDC.getCopyOfContextMap(), Map.of()),
				Clock.SYSTEM.nanoTime());
	}

	/**
	 * Writes the message with the name and the MDC of the thread that logged it. SLF4J
	 * has no parameter for a thread name, so the current thread is renamed temporarily.
	 */
	void writeAsCaller() {
		Thread current = Thread.currentThread();
		String name = current.getName();
		try {
			current.setName(LogEscapes.escape(this.thread));
			MDC.setContextMap(this.context);
			write();
		}
		finally {
			current.setName(name);
			MDC.clear();
		}
	}

	void write() {
		LoggingEventBuilder event = this.target.atLevel(this.level)
			.setCause((this.cause != null) ? LogEscapes.escape(this.cause) : null);
		if (this.marker != null) {
			event = event.addMarker(this.marker);
		}
		// The logging system assigns the current time, which is misleading after a delay.
		long delay = Duration.ofNanos(Clock.SYSTEM.nanoTime() - this.nanos).toSeconds();
		event.log(LogEscapes.escape(this.pattern) + ((delay > 1) ? " [logged " + delay + " s ago]" : ""),
				this.arguments.stream().map(LogEscapes::escape).toArray());
	}

}
