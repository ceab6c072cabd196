package io.submarine.cluster.internal.integration.transaction;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.submarine.cluster.internal.support.caller.ReactiveTransactions;
import io.submarine.cluster.internal.support.caller.SpringTransactions;
import io.submarine.cluster.internal.support.caller.TransactionObserver;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.lock.ClusterLocks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Adds the library's listeners to every transaction manager bean, including those of
 * parent contexts. A listener bean would not be enough, because Spring Boot applies those
 * only to the managers that it auto-configures. This class only observes the beans that
 * the application creates, so it causes no early initialization.
 */
public final class TransactionManagers
		implements BeanPostProcessor, PriorityOrdered, SmartInitializingSingleton, DisposableBean {

	private static final Logger logger = Loggers.get(ClusterLocks.class);

	private static final TransactionExecutionListener REACTIVE = new ReactiveListener();

	private final ConfigurableBeanFactory beans;

	private final List<TransactionObserver> observers;

	@GuardedBy("this")
	private final Map<String, PlatformTransactionManager> managers = new LinkedHashMap<>();

	@GuardedBy("this")
	private final List<BiConsumer<String, PlatformTransactionManager>> subscribers = new ArrayList<>();

	private TransactionManagers(ConfigurableListableBeanFactory beans) {
		this.beans = beans;
		this.observers = List
			.copyOf(BeanFactoryUtils.beansOfTypeIncludingAncestors(beans, TransactionObserver.class, false, false)
				.values());
	}

	/**
	 * Reports each blocking manager that exists now or is created later, before other
	 * beans can use a new one. The subscriber receives the bean name and the manager
	 * without its proxies. For each level of parent contexts, the name has the prefix
	 * {@code parent/}. A scoped bean repeats its name with each new manager.
	 */
	public void subscribe(BiConsumer<String, PlatformTransactionManager> subscriber) {
		addExisting();
		synchronized (this) {
			this.subscribers.add(subscriber);
			new LinkedHashMap<>(this.managers).forEach(subscriber);
		}
	}

	/** Sees each manager before another post-processor wraps it in a proxy. */
	@Override
	public int getOrder() {
		return LOWEST_PRECEDENCE;
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		if (bean instanceof PlatformTransactionManager && !(bean instanceof ConfigurableTransactionManager)) {
			logger.warn("Transaction manager '{}' does not implement ConfigurableTransactionManager, so its "
					+ "transactions can commit after a cluster lock has been lost. If it delegates to other "
					+ "transaction managers, declare those as beans so that they are checked.", beanName);
		}
		add(beanName, bean);
		return bean;
	}

	/** Also restores our listeners if the application has replaced a manager's list. */
	@Override
	public void afterSingletonsInstantiated() {
		addExisting();
	}

	@Override
	public void destroy() {
		ReactiveTransactions.disableFor(this);
	}

	/** Adds the managers that this post-processor has not been applied to. */
	private void addExisting() {
		String prefix = "";
		BeanFactory next = this.beans;
		while (next instanceof ConfigurableBeanFactory factory) {
			for (String name : factory.getSingletonNames()) {
				add(prefix + name, factory.getSingleton(name));
			}
			prefix += "parent/";
			next = factory.getParentBeanFactory();
		}
	}

	private void add(String name, @Nullable Object bean) {
		if (AopUtils.isAopProxy(bean)) {
			if (bean instanceof PlatformTransactionManager || bean instanceof ConfigurableTransactionManager) {
				add(name, AopProxyUtils.getSingletonTarget(bean));
			}
		}
		else if (bean instanceof ConfigurableTransactionManager manager) {
			if (manager instanceof PlatformTransactionManager) {
				addBlocking(name, (PlatformTransactionManager & ConfigurableTransactionManager) manager);
			}
			else {
				addReactive(manager);
			}
		}
	}

	private synchronized <M extends PlatformTransactionManager & ConfigurableTransactionManager> void addBlocking(
			String name, M manager) {
		SpringTransactions.observe(manager, this.observers);
		// One manager can have several names, but it needs only one outbox.
		if (!this.managers.containsValue(manager)) {
			this.managers.put(name, manager);
			List.copyOf(this.subscribers).forEach((subscriber) -> subscriber.accept(name, manager));
		}
	}

	private void addReactive(ConfigurableTransactionManager manager) {
		ReactiveTransactions.enableFor(this);
		// The existing collection may be immutable or in use.
		List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
		if (!listeners.contains(REACTIVE)) {
			listeners.addFirst(REACTIVE);
			manager.setTransactionExecutionListeners(listeners);
		}
	}

	/** Registers the post-processor. Import it only if spring-tx is present. */
	@Configuration(proxyBeanMethods = false)
	@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
	public static class Registration {

		@Bean("submarine.transactionManagers")
		@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
		static TransactionManagers transactionManagers(ConfigurableListableBeanFactory beans) {
			TransactionManagers managers = new TransactionManagers(beans);
			managers.addExisting();
			return managers;
		}

	}

	private static final class ReactiveListener implements TransactionExecutionListener {

		@Override
		public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
			if (failure == null) {
				ReactiveTransactions.opened(transaction);
			}
		}

		@Override
		public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
			ReactiveTransactions.closed(transaction, failure == null);
		}

		@Override
		public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
			ReactiveTransactions.closed(transaction, false);
		}

	}

}
