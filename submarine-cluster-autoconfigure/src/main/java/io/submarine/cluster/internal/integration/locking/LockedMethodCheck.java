package io.submarine.cluster.internal.integration.locking;

import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.submarine.cluster.internal.support.classpath.BeanMethods;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.lock.ClusterLocked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;

/**
 * Detects {@link ClusterLocked} methods that would run without their lock, and either
 * fails the application startup or logs a warning. This class is public only so that the
 * test support can refer to it. Thread-safe.
 */
public final class LockedMethodCheck implements BeanPostProcessor, BeanFactoryAware, SmartInitializingSingleton {

	/**
	 * The name under which this post-processor is registered as a bean.
	 */
	public static final String BEAN = "submarine.lockedMethodCheck";

	static final String ADVISOR = "submarine.clusterLockedAdvisor";

	private static final Logger logger = Loggers.get(ClusterLocked.class);

	private final Map<Class<?>, Set<Method>> checked = new ConcurrentHashMap<>();

	private final LogLimiter noClusterWarning = new LogLimiter();

	private @Nullable ConfigurableListableBeanFactory beanFactory;

	@Override
	public void setBeanFactory(BeanFactory beanFactory) {
		this.beanFactory = (ConfigurableListableBeanFactory) beanFactory;
	}

	private ConfigurableListableBeanFactory beans() {
		return Objects.requireNonNull(this.beanFactory);
	}

	@Override
	public Object postProcessBeforeInitialization(Object bean, String beanName) {
		Class<?> type = ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean));
		this.checked.computeIfAbsent(type, this::check).forEach((method) -> checkCallback(beanName, type, method));
		return bean;
	}

	private void checkCallback(String name, Class<?> type, Method method) {
		AbstractBeanDefinition definition = (beans().containsBeanDefinition(name)
				&& beans().getMergedBeanDefinition(name) instanceof AbstractBeanDefinition merged) ? merged
						: new RootBeanDefinition(type);
		String reason = ContainerCallbacks.reason(method, type, definition);
		if (reason != null) {
			throw new IllegalStateException(LockedMethod.problem(method,
					("The method %s, so Spring calls it in a way that bypasses the proxy and does not acquire the "
							+ "lock. Move the work to an @EventListener method for ApplicationReadyEvent or "
							+ "ContextClosedEvent, or to a locked method of a different bean.")
						.formatted(reason)));
		}
		if (ContainerCallbacks.isInferredDestroyMethod(method, type, definition)) {
			throw new IllegalStateException(LockedMethod.problem(method,
					("Spring calls this method when it destroys bean '%s'. That call bypasses the proxy and does not "
							+ "acquire the lock. Rename the method, or declare the bean with @Bean(destroyMethod = \"\").")
						.formatted(name)));
		}
	}

	static Set<Method> lockedMethods(Class<?> type) {
		return BeanMethods.annotatedWith(type, ClusterLocked.class);
	}

	private Set<Method> check(Class<?> type) {
		if (!BeanMethods.isFrameworkClass(type) && AnnotatedElementUtils.hasAnnotation(type, ClusterLocked.class)) {
			throw new IllegalStateException(("Class %s has an annotation that is composed of @ClusterLocked, which has "
					+ "no effect on a class. Move the annotation to the methods that need the lock.")
				.formatted(type.getName()));
		}
		Set<Method> methods = lockedMethods(type);
		if (methods.isEmpty()) {
			return Set.of();
		}
		methods.forEach((method) -> LockedMethod.of(method, type, beans()));
		for (SelfCalls.Call call : SelfCalls.find(type, methods)) {
			String problem = LockedMethod.problem(call.callee(),
					("%s calls this method on 'this', which bypasses the proxy and does not acquire the lock. "
							+ "Move one of the two methods to a different bean.")
						.formatted(call.caller()));
			if (!call.mayHoldLock()) {
				throw new IllegalStateException(problem);
			}
			logger.warn(problem);
		}
		if (!beans().containsBeanDefinition(ADVISOR) && this.noClusterWarning.once()) {
			logger.warn("@ClusterLocked methods, such as {}, run without a lock because this application context "
					+ "has no cluster. Either submarine.cluster.enabled is false, or the context is a test " + "slice.",
					ClassUtils.getQualifiedMethodName(methods.iterator().next()));
		}
		return methods;
	}

	/**
	 * Checks that each bean with locked methods has a proxy that can intercept those
	 * methods. This check cannot run earlier, because the proxies are known only after
	 * all singletons have been created.
	 */
	@Override
	public void afterSingletonsInstantiated() {
		if (!beans().containsBeanDefinition(ADVISOR)) {
			return;
		}
		for (String name : beans().getSingletonNames()) {
			Object bean = beans().getSingleton(name);
			if (bean != null) {
				Class<?> type = ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean));
				this.checked.computeIfAbsent(type, LockedMethodCheck::lockedMethods)
					.forEach((method) -> checkProxy(name, bean, method));
			}
		}
	}

	private void checkProxy(String name, Object bean, Method method) {
		if (bean instanceof Advised) {
			if (AopUtils.isJdkDynamicProxy(bean) && Stream.of(bean.getClass().getInterfaces())
				.flatMap((type) -> Stream.of(type.getMethods()))
				.noneMatch((offered) -> method
					.equals(LockedMethod.targetMethod(offered, AopProxyUtils.ultimateTargetClass(bean))))) {
				throw new IllegalStateException(LockedMethod.problem(method,
						("Bean '%s' has an interface-based proxy, and none of its interfaces declares this "
								+ "method. Add the method to an interface, or set spring.aop.proxy-target-class=true.")
							.formatted(name)));
			}
			return;
		}
		// Fail only if a post-processor caused the bean to be created early. A mock has
		// no proxy either, but does not need one.
		String early = postProcessorThatNeeds(name, new HashSet<>());
		if (early != null) {
			throw new IllegalStateException(LockedMethod.problem(method,
					("Bean '%s' has no proxy to acquire the lock, because it was created early as a "
							+ "dependency of the post-processor '%s'. Inject the bean with @Lazy or through an "
							+ "ObjectProvider to defer its creation.")
						.formatted(name, early)));
		}
	}

	private @Nullable String postProcessorThatNeeds(String name, Set<String> seen) {
		for (String dependent : beans().getDependentBeans(name)) {
			Object bean = beans().getSingleton(dependent);
			if (bean instanceof BeanPostProcessor || bean instanceof BeanFactoryPostProcessor) {
				return dependent;
			}
			String further = seen.add(dependent) ? postProcessorThatNeeds(dependent, seen) : null;
			if (further != null) {
				return further;
			}
		}
		return null;
	}

}
