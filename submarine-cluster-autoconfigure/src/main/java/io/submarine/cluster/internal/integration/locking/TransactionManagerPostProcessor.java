package io.submarine.cluster.internal.integration.locking;

import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.internal.support.caller.ReactiveTransactions;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.lock.ClusterLocks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Adds the library's listener to every transaction manager bean. A listener bean would
 * not be enough, because Spring Boot applies those only to the transaction managers that
 * it auto-configures.
 */
record TransactionManagerPostProcessor(
		BeanFactory beans) implements BeanPostProcessor, SmartInitializingSingleton, DisposableBean {

	private static final Logger logger = Loggers.get(ClusterLocks.class);

	private static final TransactionExecutionListener REACTIVE = new ReactiveListener();

	@Override
	public Object postProcessBeforeInitialization(Object bean, String beanName) {
		if (bean instanceof PlatformTransactionManager && !(bean instanceof ConfigurableTransactionManager)) {
			logger.warn("Transaction manager '{}' does not implement ConfigurableTransactionManager, so its "
					+ "transactions can commit after a cluster lock has been lost. If it delegates to other "
					+ "transaction managers, declare those as beans so that they are checked.", beanName);
		}
		addListener(bean);
		return bean;
	}

	/**
	 * Handles the transaction managers that were created before this post-processor,
	 * including the managers of parent contexts.
	 */
	@Override
	public void afterSingletonsInstantiated() {
		BeanFactory next = this.beans;
		while (next instanceof ConfigurableBeanFactory factory) {
			for (String name : factory.getSingletonNames()) {
				addListener(factory.getSingleton(name));
			}
			next = factory.getParentBeanFactory();
		}
	}

	@Override
	public void destroy() {
		ReactiveTransactions.disableFor(this);
	}

	private void addListener(@Nullable Object bean) {
		if (!(bean instanceof ConfigurableTransactionManager manager)) {
			return;
		}
		if (AopUtils.isAopProxy(manager)) {
			addListener(AopProxyUtils.getSingletonTarget(manager));
			return;
		}
		TransactionExecutionListener listener = (manager instanceof PlatformTransactionManager blocking)
				? new CommitCheck(blocking) : REACTIVE;
		if (!(manager instanceof PlatformTransactionManager)) {
			ReactiveTransactions.enableFor(this);
		}
		// The existing collection may be immutable or in use.
		List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
		if (!listeners.contains(listener)) {
			listeners.add(listener);
			manager.setTransactionExecutionListeners(listeners);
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
