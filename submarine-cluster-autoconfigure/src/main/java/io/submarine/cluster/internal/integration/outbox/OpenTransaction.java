package io.submarine.cluster.internal.integration.outbox;

import java.sql.Connection;

import javax.sql.DataSource;

import io.submarine.cluster.internal.support.caller.CallingThread;
import io.submarine.cluster.internal.support.caller.CommitMarker;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Marks a writable transaction of a known transaction manager. The connections that are
 * bound to a thread do not reveal whether they belong to the innermost transaction, or
 * whether that transaction has already committed. A synchronization does, because Spring
 * suspends it during any inner transaction.
 */
final class OpenTransaction implements CommitMarker {

	private final Manager manager;

	private final ConnectionHolder holder;

	private boolean committed;

	private OpenTransaction(Manager manager, ConnectionHolder holder) {
		this.manager = manager;
		this.holder = holder;
	}

	/**
	 * Runs before the application's {@code afterCommit} callbacks. A row that they
	 * inserted might never be committed.
	 */
	@Override
	public int getOrder() {
		return HIGHEST_PRECEDENCE;
	}

	@Override
	public void afterCommit() {
		this.committed = true;
	}

	@Override
	public boolean isCommitted() {
		return this.committed;
	}

	/**
	 * Observes the transactions of one transaction manager.
	 *
	 * @param beanName the name of the transaction manager's bean
	 * @param dataSource the data source of its transactions
	 */
	record Manager(String beanName, DataSource dataSource) implements TransactionExecutionListener {

		@Override
		public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
			if (failure == null && transaction.isNewTransaction() && !transaction.isReadOnly()
					&& CallingThread.isInTransaction() && TransactionSynchronizationManager
						.getResource(this.dataSource) instanceof ConnectionHolder holder) {
				TransactionSynchronizationManager.registerSynchronization(new OpenTransaction(this, holder));
			}
		}

		/**
		 * Returns the connection of the innermost transaction, or {@code null} unless
		 * that transaction belongs to this manager and can still write.
		 */
		@Nullable Connection currentConnection() {
			if (CallingThread.isInTransaction()) {
				for (TransactionSynchronization each : TransactionSynchronizationManager.getSynchronizations()) {
					if (each instanceof OpenTransaction open && open.manager.equals(this) && !open.committed) {
						return open.holder.getConnection();
					}
				}
			}
			return null;
		}

	}

}
