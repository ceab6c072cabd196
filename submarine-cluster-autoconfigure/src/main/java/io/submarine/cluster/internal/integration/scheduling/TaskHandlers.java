package io.submarine.cluster.internal.integration.scheduling;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.support.classpath.BeanMethods;
import io.submarine.cluster.internal.task.Handler;
import io.submarine.cluster.task.TaskHandler;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.ContextStartedEvent;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.util.ClassUtils;

/**
 * Finds the {@link TaskHandler} methods of an application context, and offers them to the
 * cluster while that context is running. Thread-safe.
 */
final class TaskHandlers
		implements SmartInitializingSingleton, DisposableBean, ApplicationListener<ApplicationContextEvent> {

	private final ConfigurableApplicationContext context;

	private final List<Handler> handlers = new ArrayList<>();

	private @Nullable Services services;

	/** Keeps the JVM alive while the handlers are active, and is otherwise null. */
	private @Nullable ThreadPoolTaskScheduler keepAlive;

	TaskHandlers(ConfigurableApplicationContext context) {
		this.context = context;
	}

	/** Searches the bean definitions, because nothing else would create a lazy bean. */
	@Override
	public synchronized void afterSingletonsInstantiated() {
		ConfigurableListableBeanFactory beans = this.context.getBeanFactory();
		Map<String, HandlerMethod> types = new HashMap<>();
		for (String name : beans.getBeanNamesForType(Object.class, true, false)) {
			for (Method method : methods(beans, name)) {
				this.services = beans.getBean(ScheduledJobs.BEAN, ScheduledJobs.class).services();
				if (this.services == null) {
					return;
				}
				HandlerMethod found = new HandlerMethod(beans.getBean(name), method, new EmbeddedValueResolver(beans),
						beans.getBeanProvider(ObservationRegistry.class).getIfUnique(() -> ObservationRegistry.NOOP));
				Handler handler = found.toHandler(this.services.tasks());
				String type = handler.registration().getKey().getType();
				HandlerMethod other = types.put(type, found);
				if (other != null) {
					throw new ClusterStartException(
							"The task type '%s' has two handlers: %s, and %s.".formatted(type, other, found),
							"Give each handler its own type, and define only one bean with that handler.");
				}
				this.handlers.add(handler);
			}
		}
	}

	private static Set<Method> methods(ConfigurableListableBeanFactory beans, String name) {
		try {
			Class<?> type = ScopedProxyUtils.isScopedTarget(name) ? null
					: AutoProxyUtils.determineTargetClass(beans, name);
			return (type != null) ? BeanMethods.annotatedWith(ClassUtils.getUserClass(type), TaskHandler.class)
					: Set.of();
		}
		catch (IllegalStateException | LinkageError ex) {
			// The methods of a library's bean can refer to optional classes.
			return Set.of();
		}
	}

	@Override
	public synchronized void onApplicationEvent(ApplicationContextEvent event) {
		Services present = this.services;
		if (present == null || !event.getApplicationContext().equals(this.context)) {
			return;
		}
		boolean running = event instanceof ContextRefreshedEvent || event instanceof ContextStartedEvent;
		if (running && this.keepAlive == null) {
			this.handlers.forEach(present.engine()::add);
			this.keepAlive = new ThreadPoolTaskScheduler();
			this.keepAlive.setThreadNamePrefix("cluster-task-keep-alive-");
			this.keepAlive.initialize();
			this.keepAlive.getScheduledThreadPoolExecutor().prestartCoreThread();
		}
		else if (!running) {
			destroy();
		}
	}

	/** Is also called if the startup fails, in which case there is no event. */
	@Override
	public synchronized void destroy() {
		Services present = this.services;
		if (present != null && this.keepAlive != null) {
			this.handlers.forEach((handler) -> present.engine().withdraw(handler.registration().getKey()));
			this.keepAlive.shutdown();
			this.keepAlive = null;
		}
	}

}
