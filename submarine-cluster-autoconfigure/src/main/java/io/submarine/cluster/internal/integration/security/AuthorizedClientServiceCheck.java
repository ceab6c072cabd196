package io.submarine.cluster.internal.integration.security;

import java.util.List;
import java.util.stream.Stream;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Warns about application beans that use Spring Boot's in-memory authorized client
 * service. That service does not receive the tokens that are stored in sessions, so it
 * would return {@code null} for a user who is logged in.
 *
 * @param beans the application's beans
 * @param service the type of the servlet or reactive service
 */
record AuthorizedClientServiceCheck(ConfigurableListableBeanFactory beans,
		Class<?> service) implements SmartInitializingSingleton {

	private static final Logger log = Loggers.get(AuthorizedClientServiceCheck.class);

	@Override
	public void afterSingletonsInstantiated() {
		List<String> users = dependents().filter(this::isApplicationBean).toList();
		if (!users.isEmpty()) {
			log.warn("The beans {} use the in-memory {}, which does not contain the tokens of logged-in users. "
					+ "Those tokens are stored in the session, so that every instance can use them. To access them, use "
					+ "@RegisteredOAuth2AuthorizedClient or the authorized client repository. To store them elsewhere, define your own {} bean.",
					users, this.service.getSimpleName(), this.service.getSimpleName());
		}
	}

	/**
	 * Returns whether the application may use the service. This includes Spring's classes
	 * if the application's configuration has created them, such as a manager.
	 */
	boolean isUsed() {
		return dependents().anyMatch((name) -> isApplicationBean(name) || isDeclaredByApplication(name));
	}

	private Stream<String> dependents() {
		return Stream.of(this.beans.getBeanNamesForType(this.service, false, false))
			.flatMap((name) -> Stream.of(this.beans.getDependentBeans(name)));
	}

	private boolean isDeclaredByApplication(String name) {
		return this.beans.containsBeanDefinition(name)
				&& this.beans.getBeanDefinition(name) instanceof AnnotatedBeanDefinition definition
				&& !definition.getMetadata().getClassName().startsWith("org.springframework.");
	}

	private boolean isApplicationBean(String name) {
		Class<?> type = this.beans.containsBean(name) ? this.beans.getType(name, false) : null;
		return type != null && !type.getName().startsWith("org.springframework.");
	}

}
