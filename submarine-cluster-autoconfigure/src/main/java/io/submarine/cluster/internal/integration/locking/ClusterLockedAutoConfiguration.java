package io.submarine.cluster.internal.integration.locking;

import io.submarine.cluster.internal.integration.transaction.TransactionManagers;
import io.submarine.cluster.internal.support.caller.TransactionObserver;
import io.submarine.cluster.internal.support.concurrent.CallScope;
import io.submarine.cluster.lock.ClusterLocked;
import io.submarine.cluster.lock.ClusterLocks;
import org.aopalliance.aop.Advice;

import org.springframework.aop.Advisor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.aop.support.ComposablePointcut;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMethodMatcher;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.task.TaskDecorator;
import org.springframework.core.type.AnnotationMetadata;

/**
 * Auto-configuration for {@link ClusterLocked}. It runs after the transaction
 * auto-configuration because advisors with the same order are applied in the order of
 * their bean definitions, and {@link ReactiveCommitCheck} must run inside the transaction
 * advisor.
 */
@AutoConfiguration(afterName = { "io.submarine.cluster.autoconfigure.ClusterAutoConfiguration",
		"org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration" })
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
final class ClusterLockedAutoConfiguration {

	@Bean(LockedMethodCheck.BEAN)
	@ConditionalOnMissingBean(name = LockedMethodCheck.BEAN, search = SearchStrategy.CURRENT)
	static LockedMethodCheck lockedMethodCheck() {
		return new LockedMethodCheck();
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnBean(ClusterLocks.class)
	@Import(ProxyCreatorRegistrar.class)
	@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
	static class Advisors {

		@Bean(LockedMethodCheck.ADVISOR)
		@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
		static Advisor clusterLockedAdvisor(ConfigurableBeanFactory beans) {
			// Without the class filter, Spring would inspect every method of every bean.
			Pointcut locked = new ComposablePointcut((type) -> !LockedMethodCheck.lockedMethods(type).isEmpty(),
					new AnnotationMethodMatcher(ClusterLocked.class, true));
			return advisor(locked, new LockInterceptor(beans), Ordered.LOWEST_PRECEDENCE - 1);
		}

		@Bean("submarine.reactiveCommitAdvisor")
		@ConditionalOnBean(type = "org.springframework.transaction.ReactiveTransactionManager")
		@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
		static Advisor reactiveCommitAdvisor() {
			ReactiveCommitCheck check = new ReactiveCommitCheck();
			return advisor(check, check, Ordered.LOWEST_PRECEDENCE);
		}

		private static Advisor advisor(Pointcut pointcut, Advice advice, int order) {
			DefaultPointcutAdvisor advisor = new DefaultPointcutAdvisor(pointcut, advice);
			advisor.setOrder(order);
			return advisor;
		}

	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnBean(ClusterLocks.class)
	@ConditionalOnClass(name = "org.springframework.transaction.ConfigurableTransactionManager")
	@Import(TransactionManagers.Registration.class)
	@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
	static class Transactions {

		@Bean("submarine.commitCheck")
		@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
		static TransactionObserver commitCheck() {
			return new CommitCheck();
		}

		/**
		 * Detaches the locks of a task from its pooled thread. Spring Boot combines all
		 * decorator beans for its executors and schedulers.
		 */
		@Bean("submarine.lockDetachingDecorator")
		@Fallback
		@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
		static TaskDecorator lockDetachingDecorator() {
			return (task) -> () -> CallScope.run(task);
		}

	}

	static class ProxyCreatorRegistrar implements ImportBeanDefinitionRegistrar {

		@Override
		public void registerBeanDefinitions(AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
			AopConfigUtils.registerAutoProxyCreatorIfNecessary(registry);
		}

	}

}
