package io.submarine.cluster.internal.setup;

import java.util.List;
import java.util.stream.Stream;

import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.event.DeadLetter;
import io.submarine.cluster.workbench.NoteEvent;
import io.submarine.cluster.workbench.ShutdownRequest;

import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.core.type.filter.AnnotationTypeFilter;
import org.springframework.util.ClassUtils;

/**
 * Scans the application's auto-configuration packages for classes that are annotated with
 * {@link ClusterEventType}.
 */
public final class EventTypes extends ClassPathScanningCandidateComponentProvider {

	private EventTypes(ApplicationContext context) {
		super(false, context.getEnvironment());
		setResourceLoader(context);
		addIncludeFilter(new AnnotationTypeFilter(ClusterEventType.class, false));
	}

	public static List<Class<?>> of(ApplicationContext context) {
		EventTypes scanner = new EventTypes(context);
		List<String> packages = AutoConfigurationPackages.has(context) ? AutoConfigurationPackages.get(context)
				: List.of();
		Stream<Class<?>> found = packages.stream()
			.flatMap((name) -> scanner.findCandidateComponents(name).stream())
			.map(BeanDefinition::getBeanClassName)
			.distinct()
			.sorted()
			.map((name) -> ClassUtils.resolveClassName(name, context.getClassLoader()));
		return Stream.concat(Stream.of(DeadLetter.class, ShutdownRequest.class, NoteEvent.class), found).toList();
	}

	@Override
	protected boolean isCandidateComponent(AnnotatedBeanDefinition definition) {
		return definition.getMetadata().isIndependent();
	}

}
