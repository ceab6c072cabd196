package io.submarine.cluster.testing;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/**
 * Disables the library's log during a simulation, unless a single seed is being replayed.
 * With the seeds of the nightly build, a simulation would otherwise write hundreds of
 * megabytes to the console.
 */
public final class LogOnlyInReplay implements BeforeEachCallback, AfterEachCallback {

	private final Logger logger = (Logger) LoggerFactory.getLogger("io.submarine.cluster");

	private @Nullable Level previous;

	@Override
	public void beforeEach(ExtensionContext context) {
		this.previous = this.logger.getLevel();
		if (!Seeds.isReplay()) {
			this.logger.setLevel(Level.OFF);
		}
	}

	@Override
	public void afterEach(ExtensionContext context) {
		this.logger.setLevel(this.previous);
	}

}
