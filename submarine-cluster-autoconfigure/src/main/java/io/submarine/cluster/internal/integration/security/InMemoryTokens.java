package io.submarine.cluster.internal.integration.security;

import java.util.Objects;
import java.util.stream.Stream;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.core.type.MethodMetadata;

/** Implements {@link ReplacesInMemoryTokens}. */
final class InMemoryTokens implements ConfigurationCondition, ImportBeanDefinitionRegistrar {

	private static final String DEFAULTS = "org.springframework.boot.security.oauth2.client.autoconfigure.";

	@Override
	public ConfigurationPhase getConfigurationPhase() {
		return ConfigurationPhase.REGISTER_BEAN;
	}

	@Override
	public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
		ListableBeanFactory beans = Objects.requireNonNull(context.getBeanFactory());
		return Stream.concat(names(beans, metadata, "service"), names(beans, metadata, "repository"))
			.allMatch((name) -> isDefault(context.getRegistry(), name) || isSideBean(context.getRegistry(), name));
	}

	@Override
	public void registerBeanDefinitions(AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
		names((ListableBeanFactory) registry, metadata, "repository").filter((name) -> isDefault(registry, name))
			.forEach(registry::removeBeanDefinition);
	}

	private static Stream<String> names(ListableBeanFactory beans, AnnotatedTypeMetadata metadata, String attribute) {
		Class<?> type = metadata.getAnnotations().get(ReplacesInMemoryTokens.class).getClass(attribute);
		return Stream.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type, true, false));
	}

	private static boolean isDefault(BeanDefinitionRegistry registry, String name) {
		MethodMetadata method = (registry.containsBeanDefinition(name)
				&& registry.getBeanDefinition(name) instanceof AnnotatedBeanDefinition definition)
						? definition.getFactoryMethodMetadata() : null;
		return method != null && method.getDeclaringClassName().startsWith(DEFAULTS);
	}

	/** Spring Boot's conditions also ignore beans that are not injected by their type. */
	private static boolean isSideBean(BeanDefinitionRegistry registry, String name) {
		return registry.containsBeanDefinition(name)
				&& registry.getBeanDefinition(name) instanceof AbstractBeanDefinition definition
				&& !(definition.isAutowireCandidate() && definition.isDefaultCandidate());
	}

}
