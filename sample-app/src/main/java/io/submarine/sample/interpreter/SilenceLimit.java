package io.submarine.sample.interpreter;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterStatusChangedEvent;
import io.submarine.sample.cluster.DatabaseAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Profile;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/**
 * Shuts down an interpreter that was launched by a server if the cluster has been
 * unreachable for {@code sample.interpreter.silence-limit}. Otherwise the orphaned
 * process could keep running unnoticed after all servers are gone.
 */
@Component
@Profile("interpreter")
@ConditionalOnProperty("submarine.interpreter.start-id")
class SilenceLimit implements DisposableBean {

	private static final Logger log = LoggerFactory.getLogger(SilenceLimit.class);

	private final ConfigurableApplicationContext context;

	private final InterpreterSettings settings;

	private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

	private @Nullable ScheduledFuture<?> end;

	SilenceLimit(ConfigurableApplicationContext context, InterpreterSettings settings) {
		this.context = context;
		this.settings = settings;
		setSilent(true);
	}

	@EventListener
	void changed(ClusterStatusChangedEvent event) {
		ClusterStatus status = event.status();
		// With a server list, READ_ONLY means that a server still responds. In database
		// mode, it means that the interpreter has only its own copy of the data.
		boolean databaseDown = status == ClusterStatus.READ_ONLY
				&& DatabaseAddress.of(event.now().cluster(), this.context.getEnvironment()).isPresent();
		setSilent(databaseDown || status == ClusterStatus.UNAVAILABLE || status == ClusterStatus.STARTING);
	}

	private synchronized void setSilent(boolean silent) {
		if (silent && this.end == null) {
			this.end = this.timer.schedule(this::end, this.settings.silenceLimit().toMillis(), TimeUnit.MILLISECONDS);
		}
		else if (!silent && this.end != null) {
			this.end.cancel(false);
			this.end = null;
		}
	}

	private void end() {
		log.warn("This interpreter is shutting down because it has been unable to reach the cluster for {} "
				+ "(sample.interpreter.silence-limit)", this.settings.silenceLimit());
		new Thread(() -> System.exit(SpringApplication.exit(this.context)), "silence-limit").start();
	}

	@Override
	public void destroy() {
		this.timer.shutdownNow();
	}

}
