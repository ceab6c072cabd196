package io.submarine.cluster.autoconfigure;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

class DefaultLogLevelsListenerTests {

	private static final Logger JRAFT = (Logger) LoggerFactory.getLogger("com.alipay.sofa.jraft");

	private static final Logger REPLICATOR = (Logger) LoggerFactory.getLogger("com.alipay.sofa.jraft.core.Replicator");

	private final Map<Logger, Level> before = new HashMap<>();

	@BeforeEach
	void rememberLevels() {
		List.of(JRAFT, REPLICATOR).forEach((logger) -> this.before.put(logger, logger.getLevel()));
	}

	@AfterEach
	void restoreLevels() {
		this.before.forEach(Logger::setLevel);
	}

	@Test
	void onlyLoggersWithoutAConfiguredLevelAreSilenced() {
		run(Level.INFO, "submarine.cluster.enabled=true");
		assertThat(JRAFT.getLevel()).isEqualTo(Level.INFO);
		assertThat(REPLICATOR.getLevel()).isEqualTo(Level.OFF);
		run(null, "submarine.cluster.enabled=true");
		assertThat(JRAFT.getLevel()).isEqualTo(Level.ERROR);
	}

	@Test
	void levelsAreUnchangedWhenTheClusterIsDisabled() {
		run(null, "submarine.cluster.enabled=false");
		assertThat(JRAFT.getLevel()).isNull();
		assertThat(REPLICATOR.getLevel()).isNull();
	}

	@Test
	void levelsAreSetAlthoughTheLoggingSystemIsABeanOfTheParentContext() {
		try (ConfigurableApplicationContext parent = application(null, "submarine.cluster.enabled=true").run()) {
			application(null, "submarine.cluster.enabled=true").initializers((context) -> context.setParent(parent))
				.run()
				.close();
			assertThat(JRAFT.getLevel()).isEqualTo(Level.ERROR);
		}
	}

	private static void run(Level configured, String property) {
		application(configured, property).run().close();
	}

	/**
	 * Creates an application whose logging configuration has the given level for JRaft.
	 */
	private static SpringApplicationBuilder application(Level configured, String property) {
		return new SpringApplicationBuilder(Object.class).web(WebApplicationType.NONE)
			.bannerMode(Banner.Mode.OFF)
			.properties(property)
			.initializers((context) -> {
				JRAFT.setLevel(configured);
				REPLICATOR.setLevel(null);
			});
	}

}
