package io.submarine.cluster.internal.integration.locking;

import java.lang.reflect.Method;
import java.util.List;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.Aware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;

/**
 * Recognizes the methods that Spring calls on a bean itself instead of on its proxy.
 */
final class ContainerCallbacks {

	private static final List<String> ANNOTATIONS = List.of("jakarta.annotation.PostConstruct",
			"jakarta.annotation.PreDestroy", "jakarta.annotation.Resource", "jakarta.inject.Inject",
			"jakarta.persistence.PersistenceContext", "jakarta.persistence.PersistenceUnit", Autowired.class.getName(),
			Value.class.getName());

	private ContainerCallbacks() {
	}

	/**
	 * Returns the reason why Spring calls a method, or null if the application has not
	 * declared the method as a callback.
	 */
	static @Nullable String reason(Method method, Class<?> type, AbstractBeanDefinition definition) {
		MergedAnnotations annotations = MergedAnnotations.from(method, SearchStrategy.SUPERCLASS);
		for (String annotation : ANNOTATIONS) {
			if (annotations.isPresent(annotation)) {
				return "is annotated with @" + ClassUtils.getShortName(annotation);
			}
		}
		for (Class<?> implemented : ClassUtils.getAllInterfacesForClassAsSet(type)) {
			Method declared = ClassUtils.getMethodIfAvailable(implemented, method.getName(),
					method.getParameterTypes());
			if (declared != null && isCallbackInterface(declared.getDeclaringClass())) {
				return "implements " + declared.getDeclaringClass().getSimpleName();
			}
		}
		if (isNamed(method, definition.getInitMethodNames())) {
			return "is the bean's init method";
		}
		return isNamed(method, definition.getDestroyMethodNames()) ? "is the bean's destroy method" : null;
	}

	private static boolean isCallbackInterface(Class<?> type) {
		return type == InitializingBean.class || type == DisposableBean.class
				|| (Aware.class.isAssignableFrom(type) && type.getName().startsWith("org.springframework."));
	}

	private static boolean isNamed(Method method, String @Nullable [] names) {
		return method.getParameterCount() == 0 && ObjectUtils.containsElement(names, method.getName());
	}

	/**
	 * Returns whether Spring chooses a method as the destroy method because of its name.
	 */
	static boolean isInferredDestroyMethod(Method method, Class<?> type, AbstractBeanDefinition definition) {
		String declared = definition.getDestroyMethodName();
		boolean infers = (declared != null) ? declared.equals(AbstractBeanDefinition.INFER_METHOD)
				: AutoCloseable.class.isAssignableFrom(type);
		if (!infers || definition.isPrototype() || DisposableBean.class.isAssignableFrom(type)) {
			return false;
		}
		String name = ClassUtils.hasMethod(type, "close") ? "close" : "shutdown";
		return method.getParameterCount() == 0 && method.getName().equals(name) && ClassUtils.hasMethod(type, name);
	}

}
