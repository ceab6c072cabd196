package io.submarine.cluster.internal.integration.transaction;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.submarine.cluster.internal.support.caller.CurrentTransaction;
import io.submarine.cluster.internal.support.caller.Frame;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

class TransactionManagersTests {

	@AutoClose
	private final AnnotationConfigApplicationContext parent = new AnnotationConfigApplicationContext();

	@AutoClose
	private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

	private final JdbcTransactionManager manager = newManager();

	@Test
	void reportsInheritedProxiedAndLazyManagersWithoutCreatingThem() {
		JdbcTransactionManager inherited = newManager();
		JdbcTransactionManager lazy = newManager();
		this.parent.registerBean("main", JdbcTransactionManager.class, () -> inherited);
		this.parent.refresh();
		this.context.setParent(this.parent);
		this.context.registerBean("main", PlatformTransactionManager.class,
				() -> (PlatformTransactionManager) new ProxyFactory(this.manager).getProxy());
		this.context.registerBean("lazy", JdbcTransactionManager.class, () -> lazy, (bean) -> bean.setLazyInit(true));
		Map<String, Object> reported = new LinkedHashMap<>();
		start().subscribe(reported::put);
		assertThat(reported).containsOnly(entry("parent/main", inherited), entry("main", this.manager));
		this.context.getBean("lazy");
		assertThat(reported).hasSize(3).containsEntry("lazy", lazy);
		for (JdbcTransactionManager each : List.of(inherited, this.manager, lazy)) {
			new TransactionTemplate(each)
				.executeWithoutResult((status) -> assertThat(frame().manager()).isSameAs(each));
		}
	}

	@Test
	void suspendedTransactionIsKnownButIsNotCurrent() {
		observeManager();
		for (JdbcTransactionManager each : List.of(this.manager, newManager())) {
			TransactionTemplate suspending = new TransactionTemplate(each);
			suspending.setPropagationBehavior(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
			new TransactionTemplate(each).executeWithoutResult((outer) -> {
				Frame frame = frame();
				suspending.executeWithoutResult((inner) -> {
					assertThat(CurrentTransaction.frame()).isNull();
					assertThat(CurrentTransaction.isOpenOrSuspended()).isTrue();
				});
				assertThat(frame()).isSameAs(frame);
			});
			assertThat(CurrentTransaction.isOpenOrSuspended()).isFalse();
		}
	}

	@Test
	void methodThatJoinsAFinishedTransactionHasNoFrame() {
		observeManager();
		TransactionTemplate required = new TransactionTemplate(this.manager);
		List<Boolean> open = new ArrayList<>();
		required.executeWithoutResult(
				(outer) -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

					@Override
					public void afterCompletion(int status) {
						required.executeWithoutResult((inner) -> open.add(CurrentTransaction.isOpenOrSuspended()));
					}

				}));
		assertThat(open).containsExactly(false);
	}

	@Test
	void phasesRunInOrderAroundTheApplicationsCallbacksEvenIfTheyFail() {
		observeManager();
		List<String> calls = new ArrayList<>();
		new TransactionTemplate(this.manager).executeWithoutResult((status) -> {
			TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

				@Override
				public void afterCommit() {
					calls.add("afterCommit");
				}

				@Override
				public void afterCompletion(int status) {
					calls.add("afterCompletion");
				}

			});
			for (Frame.Phase phase : List.of(Frame.Phase.values()).reversed()) {
				frame().join(phase, () -> new Failing(phase, calls));
			}
		});
		assertThat(calls).containsExactly("EVICT", "SEND", "afterCommit", "RELEASE", "afterCompletion");
	}

	private void observeManager() {
		this.context.registerBean(JdbcTransactionManager.class, () -> this.manager);
		start();
	}

	private TransactionManagers start() {
		this.context.register(TransactionManagers.Registration.class);
		this.context.refresh();
		return this.context.getBean(TransactionManagers.class);
	}

	private static Frame frame() {
		return Objects.requireNonNull(CurrentTransaction.frame());
	}

	private static JdbcTransactionManager newManager() {
		return new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
	}

	private record Failing(Frame.Phase phase, List<String> calls) implements Frame.Participant {

		@Override
		public void completed(Frame.Outcome outcome) {
			this.calls.add(this.phase.name());
			throw new IllegalStateException("Expected failure");
		}

	}

}
