package io.submarine.cluster.autoconfigure;

import java.util.function.IntConsumer;

import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.workbench.ShutdownRequest;
import org.slf4j.Logger;

import org.springframework.boot.ExitCodeGenerator;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Closes the application context and then exits the JVM with the application's exit code.
 */
record ProcessShutdown(ConfigurableApplicationContext context, IntConsumer exit) {

	private static final Logger logger = Loggers.get(ProcessShutdown.class);

	void shutDown(ClusterEvent<ShutdownRequest> request) {
		logger.info("This instance is shutting down at the request of member '{}'. Reason: {}", request.origin(),
				request.payload().reason());
		end();
	}

	/**
	 * Shuts down with exit code 1, so that a process supervisor treats the exit as a
	 * failure and restarts the application.
	 */
	void exitForRestart(String reason) {
		logger.error("The application is exiting and must be restarted. {}", reason);
		end(() -> 1);
	}

	/**
	 * Runs the shutdown on a separate thread, because closing the context stops the
	 * calling thread. It must not be a daemon thread. Otherwise, the JVM could exit with
	 * code 0 as soon as the web server has stopped.
	 */
	private void end(ExitCodeGenerator... codes) {
		DaemonThreads.startNonDaemon("cluster-shutdown",
				() -> this.exit.accept(SpringApplication.exit(this.context, codes)));
	}

}
