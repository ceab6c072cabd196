package io.submarine.cluster.internal.setup;

import java.time.Duration;
import java.util.List;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggerContextListener;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.support.concurrent.LogMessage;
import io.submarine.cluster.internal.support.concurrent.LogQueue;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Redirects to the {@link LogQueue} what JRaft logs, and what any other dependency, such
 * as Netty, Hikari or a JDBC driver, logs on an engine thread. These libraries create
 * their own loggers, so only the logging system can intercept their messages. Also drops
 * JRaft's errors about an interrupted election. Requires Logback on the class path.
 */
public final class DependencyLogFilter extends TurboFilter implements LoggerContextListener, AutoCloseable {

	private static final Duration REINSTALL_DELAY = Duration.ofSeconds(1);

	/**
	 * The errors that JRaft logs if a node shuts down or steps down during an election,
	 * or before it has committed its first log entry as the leader. If a vote really
	 * cannot be written, the server fails and logs the cause itself.
	 */
	private static final List<String> INTERRUPTED_ELECTION = List.of("Fail to run ConfigurationChangeDone",
			"Node {} failed to persist ");

	private final LoggerContext logback;

	@GuardedBy("this")
	private Loop.Task check = Loop.Task.DROPPED;

	@GuardedBy("this")
	private boolean closed;

	DependencyLogFilter(LoggerContext logback) {
		this.logback = logback;
	}

	public static void install(ClusterCloser closer) {
		if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logback) {
			closer.add(new DependencyLogFilter(logback)).keepInstalled();
		}
	}

	private synchronized void keepInstalled() {
		if (!this.closed) {
			if (!this.logback.getCopyOfListenerList().contains(this)) {
				this.logback.addListener(this);
			}
			this.logback.getTurboFilterList().addIfAbsent(this);
		}
	}

	/**
	 * Installs this filter again after a delay. When Spring Boot reconfigures Logback, it
	 * removes all filters and listeners after this callback, so an immediate installation
	 * would not last.
	 */
	@Override
	public synchronized void onReset(LoggerContext context) {
		this.check.cancel();
		this.check = Scheduler.SYSTEM.schedule(this::keepInstalled, REINSTALL_DELAY, Runnable::run);
	}

	@Override
	public boolean isResetResistant() {
		return true;
	}

	@Override
	public void onStart(LoggerContext context) {
	}

	@Override
	public void onStop(LoggerContext context) {
	}

	@Override
	public void onLevelChange(Logger logger, Level level) {
	}

	@Override
	public FilterReply decide(@Nullable Marker marker, Logger logger, Level level, @Nullable String pattern,
			Object @Nullable [] arguments, @Nullable Throwable cause) {
		if (level.equals(Level.ERROR) && isInterruptedElection(logger, pattern)) {
			return FilterReply.DENY;
		}
		// Methods such as isDebugEnabled call the filter without a message.
		if ((pattern == null && cause == null) || !level.isGreaterOrEqual(logger.getEffectiveLevel())
				|| !isFromEngine(logger) || LogQueue.isBypassed() || LogQueue.SHARED.isWriterThread()) {
			return FilterReply.NEUTRAL;
		}
		LogQueue.SHARED
			.add(LogMessage.of(logger, org.slf4j.event.Level.intToLevel(Level.toLocationAwareLoggerInteger(level)),
					marker, pattern, arguments, cause));
		return FilterReply.DENY;
	}

	private static boolean isInterruptedElection(Logger logger, @Nullable String pattern) {
		// A user who has asked for JRaft's details gets all of them.
		return pattern != null && logger.getName().equals("com.alipay.sofa.jraft.core.NodeImpl")
				&& !logger.isInfoEnabled() && INTERRUPTED_ELECTION.stream().anyMatch(pattern::startsWith);
	}

	private static boolean isFromEngine(Logger logger) {
		// JRaft creates some of its threads itself, and calls the transport on them.
		String thread = Thread.currentThread().getName();
		return DaemonThreads.isEngineThread() || logger.getName().startsWith("com.alipay.sofa.jraft.")
				|| thread.startsWith("JRaft-") || thread.startsWith("Append-Entries-Thread");
	}

	@Override
	public synchronized void close() {
		this.closed = true;
		this.check.cancel();
		this.logback.removeListener(this);
		this.logback.getTurboFilterList().remove(this);
	}

}
