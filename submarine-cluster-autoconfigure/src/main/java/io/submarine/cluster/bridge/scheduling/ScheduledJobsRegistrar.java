package io.submarine.cluster.bridge.scheduling;

import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;

/**
 * Defines {@link ScheduledJobs} after the beans of all configurations. Spring calls
 * configurers in that order, so it wraps the scheduler that any of them has set. Public
 * only for the set-up of tests.
 */
public final class ScheduledJobsRegistrar implements BeanDefinitionRegistryPostProcessor {

	/** The name of this bean. */
	public static final String BEAN = "submarine.scheduledJobsRegistrar";

	private static final String JOBS = "submarine.scheduledJobs";

	@Override
	public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
		if (!registry.containsBeanDefinition(JOBS)) {
			RootBeanDefinition definition = new RootBeanDefinition(ScheduledJobs.class);
			definition.setRole(BeanDefinition.ROLE_INFRASTRUCTURE);
			registry.registerBeanDefinition(JOBS, definition);
		}
	}

}
