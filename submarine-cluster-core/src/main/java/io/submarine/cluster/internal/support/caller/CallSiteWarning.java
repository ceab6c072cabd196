package io.submarine.cluster.internal.support.caller;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * A warning that is logged once for each application method that causes it. If it were
 * logged only once in total, a harmless call could hide a harmful one. Thread-safe.
 */
public final class CallSiteWarning {

	private static final List<String> INFRASTRUCTURE = List.of("io.submarine.cluster.internal.",
			"io.submarine.cluster.metadata.", "org.springframework.", "net.javacrumbs.shedlock.", "java.");

	private final Set<String> callers = ConcurrentHashMap.newKeySet();

	private final Logger logger;

	public CallSiteWarning(Class<?> category) {
		this.logger = Loggers.get(category);
	}

	public void log(String message) {
		String caller = StackWalker.getInstance()
			.walk((frames) -> frames.map((frame) -> frame.getClassName() + "." + frame.getMethodName())
				.filter((method) -> INFRASTRUCTURE.stream().noneMatch(method::startsWith))
				.findFirst())
			.orElse("framework code");
		if (this.callers.add(caller)) {
			this.logger.warn("{} This warning is logged only once for {}.", message,
					caller.replaceFirst("\\$\\$SpringCGLIB\\$\\$\\d+", ""), new Throwable("Stack trace of the call"));
		}
	}

}
