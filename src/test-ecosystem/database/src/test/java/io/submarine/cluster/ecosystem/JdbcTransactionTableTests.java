package io.submarine.cluster.ecosystem;

import java.util.List;
import java.util.Set;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.ecosystem.Effects.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@SpringBootTest(classes = JdbcTransactionTableTests.Application.class,
		properties = { Effects.CACHES, Effects.WITHOUT_MODULITH })
class JdbcTransactionTableTests extends TransactionTableSupport {

	@Override
	boolean supportsSavepoints() {
		return true;
	}

	@Test
	void rollbackToASavepointDiscardsOnlyLaterCalls() {
		Call before = new Call(true);
		Call undone = new Call(true);
		Call after = new Call(true);
		this.transactions.executeWithoutResult((status) -> {
			before.run();
			Object savepoint = status.createSavepoint();
			status.releaseSavepoint(status.createSavepoint());
			undone.run();
			status.rollbackToSavepoint(savepoint);
			after.run();
		});
		before.verify(true);
		undone.verify(false);
		after.verify(true);
		assertThat(this.effects.isCached(after.name)).isTrue();
	}

	@ParameterizedTest(name = "{1} in {0}, {2} fails")
	@MethodSource
	void managerWithoutSynchronizationsFollowsTheDatabase(Scope outer, Scope inner, Failing failing) {
		this.manager.setTransactionSynchronization(JdbcTransactionManager.SYNCHRONIZATION_NEVER);
		try {
			callInNestedMethodsFollowsTheDatabase(outer, inner, failing);
		}
		finally {
			this.manager.setTransactionSynchronization(JdbcTransactionManager.SYNCHRONIZATION_ALWAYS);
		}
	}

	List<?> managerWithoutSynchronizationsFollowsTheDatabase() {
		return callInNestedMethodsFollowsTheDatabase().stream()
			.filter((row) -> row.get()[0] == Scope.REQUIRED)
			.toList();
	}

	@Test
	void managerThatIsNoBeanRefusesTasksAndDelaysTheRest() {
		TransactionTemplate unknown = new TransactionTemplate(new JdbcTransactionManager(this.database));
		unknown.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
		for (boolean commits : List.of(true, false)) {
			String name = Effects.newName();
			this.service.required(() -> unknown.executeWithoutResult((status) -> {
				assertThatExceptionOfType(NotAppliedException.class).isThrownBy(() -> this.effects.enqueue(name));
				this.effects.publish(name);
				this.effects.lockAndClose(name);
				assertThat(this.effects.arrived(name)).isEmpty();
				assertThat(this.effects.isLocked(name)).isTrue();
				if (!commits) {
					status.setRollbackOnly();
				}
			}));
			assertThat(this.effects.arrived(name)).isEqualTo(commits ? Set.of(Kind.EVENT, Kind.MESSAGE) : Set.of());
			this.effects.awaitUnlocked(name);
		}
	}

	@EnableAutoConfiguration(
			exclude = { HibernateJpaAutoConfiguration.class, DataJpaRepositoriesAutoConfiguration.class })
	@Import(Beans.class)
	static class Application {

	}

}
