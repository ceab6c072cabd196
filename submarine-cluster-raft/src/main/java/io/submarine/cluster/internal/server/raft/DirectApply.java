package io.submarine.cluster.internal.server.raft;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.core.ReplicatorGroupImpl;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.util.ThreadId;
import io.submarine.cluster.internal.server.storage.RaftStorageFactory;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Appends a log entry to the leader's log and sends it to the followers directly on the
 * calling thread, which saves two thread handoffs per write.
 * <p>
 * {@link NodeImpl#apply} hands the log entry to a JRaft thread that appends it to the
 * log, and that thread in turn wakes up one thread per follower. This class uses
 * reflection to call the private method that the first thread would run, and then runs
 * the replication tasks that the method submits. As long as all followers keep up with
 * the log, none of these steps waits for disk or network I/O.
 */
final class DirectApply {

	private static final Logger logger = Loggers.get(DirectApply.class);

	/**
	 * The maximum number of log entries that a follower may lag behind without forcing
	 * the leader to read from disk. It is one less than the number of log entries in
	 * memory, because JRaft also reads the log entry that precedes the missing ones.
	 */
	private static final int MAX_BEHIND = RaftStorageFactory.ENTRIES_IN_MEMORY - 1;

	/**
	 * Reflective access to JRaft's internals, or {@code null} if the application uses a
	 * JRaft version with different internals.
	 */
	private static final @Nullable PrivateApi API = PrivateApi.find();

	/**
	 * Collects the tasks that JRaft submits to its thread pool. Only set while the
	 * current thread is calling JRaft from {@link #tryApply}.
	 */
	private static final ScopedValue<List<Runnable>> DEFERRED = ScopedValue.newInstance();

	private DirectApply() {
	}

	/**
	 * Tries to propose the log entry on the calling thread. Does nothing and returns
	 * {@code false} if another thread holds the node's lock, if the node is not the
	 * leader, or if a follower is lagging. JRaft would read log entries from disk for a
	 * lagging follower, even one that is down, and so block the caller.
	 */
	static boolean tryApply(JRaftNode node, Task task) {
		PrivateApi api = API;
		if (api == null) {
			return false;
		}
		List<Runnable> deferred = new ArrayList<>();
		try {
			return ScopedValue.where(DEFERRED, deferred).call(() -> node.tryWriteLocked(() -> {
				if (!node.isLeader(false) || !api.followersKeepUp(node)) {
					return false;
				}
				try {
					api.apply(node, task);
				}
				catch (ReflectiveOperationException ex) {
					node.reportIfError(ex.getCause());
					logger.error("Failed to append a log entry to the Raft log", ex);
					deferred.add(() -> task.getDone().run(new Status(RaftError.EINTERNAL, "%s", ex.getCause())));
				}
				return true;
			}, false));
		}
		finally {
			// Deferring has ended, so any tasks submitted by the deferred tasks go to the
			// thread pool. A JRaft replicator submits its next step before it has
			// finished
			// the current step.
			deferred.forEach((step) -> runDeferred(node, step));
		}
	}

	/**
	 * Isolates the tasks from each other, as JRaft's thread pool would. A replicator
	 * whose task is dropped is not woken up again by later log entries. The caller must
	 * not see the failure either, because its log entry may have been appended.
	 */
	private static void runDeferred(JRaftNode node, Runnable step) {
		try {
			step.run();
		}
		catch (Throwable ex) {
			node.reportIfError(ex);
			logger.error("A task that JRaft submitted for a new log entry threw an unexpected exception. "
					+ "The other tasks for that log entry still run.", ex);
		}
	}

	/**
	 * Returns whether the node is the leader and JRaft may have to read log entries from
	 * disk for a lagging follower. The caller must hold the node's lock.
	 */
	static boolean hasFollowerBehind(JRaftNode node) {
		return node.isLeader(false) && (API == null || !API.followersKeepUp(node));
	}

	/**
	 * Intercepts a task that was submitted to JRaft's thread pool if the current thread
	 * is inside {@link #tryApply}, which runs the task after releasing the node's lock.
	 * Returns whether the task was intercepted.
	 */
	static boolean defer(Runnable task) {
		return DEFERRED.isBound() && DEFERRED.get().add(task);
	}

	private record PrivateApi(Constructor<?> event, Field entry, Field done, Field expectedTerm, Method execute,
			Field group, Field replicators) {

		static @Nullable PrivateApi find() {
			try {
				Class<?> event = Class.forName(NodeImpl.class.getName() + "$LogEntryAndClosure");
				return new PrivateApi(open(event.getDeclaredConstructor()), open(event.getDeclaredField("entry")),
						open(event.getDeclaredField("done")), open(event.getDeclaredField("expectedTerm")),
						open(NodeImpl.class.getDeclaredMethod("executeApplyingTasks", List.class)),
						open(NodeImpl.class.getDeclaredField("replicatorGroup")),
						open(ReplicatorGroupImpl.class.getDeclaredField("replicatorMap")));
			}
			catch (ReflectiveOperationException | RuntimeException ex) {
				logger.warn("Cannot access the internals of this JRaft version to propose log entries directly. "
						+ "Writes still work, but are slightly slower. Cause: {}", ex.toString());
				return null;
			}
		}

		private static <T extends AccessibleObject> T open(T member) {
			member.setAccessible(true);
			return member;
		}

		/**
		 * Returns whether all log entries that the followers still need are in memory.
		 * The check includes new servers that are catching up and are not voters yet.
		 */
		boolean followersKeepUp(NodeImpl node) {
			long oldest = node.getLastLogIndex() - MAX_BEHIND;
			try {
				for (Object replicator : ((Map<?, ?>) this.replicators.get(this.group.get(node))).values()) {
					if (Replicator.getNextIndexUnsafe((ThreadId) replicator) <= oldest) {
						return false;
					}
				}
				return true;
			}
			catch (IllegalAccessException ex) {
				throw new IllegalStateException(ex);
			}
		}

		void apply(NodeImpl node, Task task) throws ReflectiveOperationException {
			LogEntry content = new LogEntry();
			content.setData(task.getData());
			Object created = this.event.newInstance();
			this.entry.set(created, content);
			this.done.set(created, task.getDone());
			this.expectedTerm.setLong(created, task.getExpectedTerm());
			this.execute.invoke(node, List.of(created));
		}

	}

}
