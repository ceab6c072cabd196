package io.submarine.cluster.internal.support.concurrent;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;

/**
 * Creates the library's loggers, which write through the {@link LogQueue}. The queue is
 * also used on the application's threads, because they may log while they hold a lock
 * that a thread of the library needs.
 */
public final class Loggers {

	private Loggers() {
	}

	public static Logger get(Class<?> category) {
		return new QueuedLogger(LoggerFactory.getLogger(category));
	}

	private static final class QueuedLogger extends LegacyAbstractLogger {

		private static final long serialVersionUID = 1L;

		private final transient Logger target;

		QueuedLogger(Logger target) {
			this.target = target;
			this.name = target.getName();
		}

		@Override
		public boolean isTraceEnabled() {
			return this.target.isTraceEnabled();
		}

		@Override
		public boolean isDebugEnabled() {
			return this.target.isDebugEnabled();
		}

		@Override
		public boolean isInfoEnabled() {
			return this.target.isInfoEnabled();
		}

		@Override
		public boolean isWarnEnabled() {
			return this.target.isWarnEnabled();
		}

		@Override
		public boolean isErrorEnabled() {
			return this.target.isErrorEnabled();
		}

		@Override
		protected @Nullable String getFullyQualifiedCallerName() {
			return null;
		}

		@Override
		protected void handleNormalizedLoggingCall(Level level, @Nullable Marker marker, @Nullable String pattern,
				Object @Nullable [] arguments, @Nullable Throwable cause) {
			LogQueue.SHARED.add(LogMessage.of(this.target, level, marker, pattern, arguments, cause));
		}

	}

}
