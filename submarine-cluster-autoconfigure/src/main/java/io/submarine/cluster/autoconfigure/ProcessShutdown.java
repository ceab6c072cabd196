package io.submarine.cluster.autoconfigure;

import java.util.function.IntConsumer;

import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.internal.concurrent.DaemonThreads;
import io.submarine.cluster.workbench.ShutdownRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.ExitCodeGenerator;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Closes the application, then ends the process with its exit code. */
final class ProcessShutdown {

	private static final Logger logger = LoggerFactory.getLogger(ProcessShutdown.class);

	private final ConfigurableApplicationContext context;

	private final IntConsumer exit;

	ProcessShutdown(ConfigurableApplicationContext context, IntConsumer exit) {
		this.context = context;
		this.exit = exit;
	}

	void shutDown(ClusterEvent<ShutdownRequest> request) {
		logger.info("This process stops at the request of member '{}': {}", request.origin(),
				request.payload().reason());
		end();
	}

	/** With the exit code of a failure, after which supervisors start a process again. */
	void endForRestart(String reason) {
		logger.error("This process ends, and has to be started again: {}", reason);
		end(() -> 1);
	}

	/**
	 * On a separate thread, because the caller's ends with the application. With a daemon
	 * thread, the JVM could end with 0 when the web server has stopped.
	 */
	private void end(ExitCodeGenerator... codes) {
		DaemonThreads.startNonDaemon("cluster-shutdown",
				() -> this.exit.accept(SpringApplication.exit(this.context, codes)));
	}

}
