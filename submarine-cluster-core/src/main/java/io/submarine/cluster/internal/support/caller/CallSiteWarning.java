package io.submarine.cluster.internal.support.caller;

import java.util.List;

import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;
import org.slf4j.helpers.MessageFormatter;

/**
 * A warning that is logged once for each application method that causes it. If it were
 * logged only once in total, a harmless call could hide a harmful one. Thread-safe.
 */
public final class CallSiteWarning {

	private static final List<String> INFRASTRUCTURE = List.of("io.submarine.cluster.internal.",
			"io.submarine.cluster.metadata.", "org.springframework.", "net.javacrumbs.shedlock.", "java.");

	private final LogLimiter limiter = new LogLimiter();

	private final Logger logger;

	public CallSiteWarning(Class<?> category) {
		this.logger = Loggers.get(category);
	}

	/**
	 * Logs the warning unless it has already been logged for the calling method.
	 * @param message the warning, with an SLF4J placeholder for each argument
	 * @param arguments the arguments, which are formatted only if the warning is logged
	 */
	public void log(String message, Object... arguments) {
		String caller = StackWalker.getInstance()
			.walk((frames) -> frames.map((frame) -> frame.getClassName() + "." + frame.getMethodName())
				.filter((method) -> INFRASTRUCTURE.stream().noneMatch(method::startsWith))
				.findFirst())
			.orElse("framework code");
		if (this.limiter.onceFor(caller)) {
			this.logger.warn("{} This warning is logged only once for {}.",
					MessageFormatter.basicArrayFormat(message, arguments),
					caller.replaceFirst("\\$\\$SpringCGLIB\\$\\$\\d+", ""), new Throwable("Stack trace of the call"));
		}
	}

}
