package io.submarine.cluster.internal.setup;

import java.util.List;

import io.submarine.cluster.internal.integration.outbox.DatabaseInitializers;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.sql.init.dependency.DatabaseInitializerDetector;
import org.springframework.core.env.Environment;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.util.ClassUtils;

/**
 * Runs Flyway, Liquibase and the application's other database initializers. They must
 * precede the creation of our tables, because Flyway rejects a schema that contains
 * tables but has no history.
 */
public record DetectedInitializers(ConfigurableListableBeanFactory beans,
		Environment environment) implements DatabaseInitializers {

	private static final Logger log = Loggers.get(DetectedInitializers.class);

	private static final String DETECTOR = "org.springframework.boot.sql.init.dependency.DatabaseInitializerDetector";

	/** Runs the initializers, unless one of them is waiting for this call. */
	@Override
	public void runAll() {
		List<String> initializers = ClassUtils.isPresent(DETECTOR, this.beans.getBeanClassLoader())
				? Detection.detect(this.beans, this.environment) : List.of();
		if (initializers.stream().anyMatch(this.beans::isCurrentlyInCreation)) {
			return;
		}
		for (String initializer : initializers) {
			try {
				this.beans.getBean(initializer);
			}
			catch (BeanCreationException ex) {
				if (!ex.contains(BeanCurrentlyInCreationException.class)) {
					throw ex;
				}
				log.debug("The initializer '{}' depends on the bean that is using the cluster", initializer, ex);
			}
		}
	}

	/**
	 * Isolates the optional dependency on spring-boot-sql.
	 */
	private static final class Detection {

		static List<String> detect(ConfigurableListableBeanFactory beans, Environment environment) {
			return SpringFactoriesLoader.forDefaultResourceLocation(beans.getBeanClassLoader())
				.load(DatabaseInitializerDetector.class,
						SpringFactoriesLoader.ArgumentResolver.of(Environment.class, environment))
				.stream()
				.flatMap((detector) -> detector.detect(beans).stream())
				.toList();
		}

	}

}
