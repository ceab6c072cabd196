package io.submarine.cluster.internal.server.raft;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.core.ReplicatorGroupImpl;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.util.ThreadId;
import io.submarine.cluster.internal.server.storage.RaftStorageFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds an entry to a leader's log and sends it to the followers, on the caller's thread.
 * {@link NodeImpl#apply} wakes up one thread for the log, which wakes up one for each
 * follower. This calls the private method of that first thread, and then runs what the
 * method has left to the others. While all followers keep up, none of it waits for a disk
 * or for the network.
 */
final class DirectApply {

	private static final Logger logger = LoggerFactory.getLogger(DirectApply.class);

	/** The entries that a follower may lack. JRaft also reads the one before them. */
	private static final int MAX_BEHIND = RaftStorageFactory.ENTRIES_IN_MEMORY - 1;

	/**
	 * {@code null} if the application uses a version of JRaft that is built differently.
	 */
	private static final @Nullable PrivateApi API = PrivateApi.find();

	/** Set while a thread is in JRaft's method. */
	private static final ThreadLocal<@Nullable List<Runnable>> DEFERRED = new ThreadLocal<>();

	private DirectApply() {
	}

	/**
	 * Returns false, and does nothing, if the node is locked or does not lead, or if a
	 * follower is behind. For that follower JRaft would read from disk, even if it is
	 * down.
	 */
	static boolean tryApply(JRaftNode node, Task task) {
		PrivateApi api = API;
		if (api == null) {
			return false;
		}
		List<Runnable> deferred = new ArrayList<>();
		AtomicBoolean taken = new AtomicBoolean();
		DEFERRED.set(deferred);
		try {
			node.tryWriteLocked(() -> {
				try {
					if (node.isLeader(false) && api.followersKeepUp(node)) {
						taken.set(true);
						api.apply(node, task);
					}
				}
				catch (ReflectiveOperationException ex) {
					node.reportIfError(ex.getCause());
					logger.error("An entry could not be added to the Raft log", ex);
					deferred.add(() -> task.getDone().run(new Status(RaftError.EINTERNAL, "%s", ex.getCause())));
				}
			});
			return taken.get();
		}
		finally {
			// What these tasks submit must go to the pool: a replicator submits its next
			// step before it has finished the present one.
			DEFERRED.remove();
			deferred.forEach(Runnable::run);
		}
	}

	/**
	 * Whether the node leads, and JRaft may read from disk for a follower. Called under
	 * the node's lock.
	 */
	static boolean hasFollowerBehind(JRaftNode node) {
		try {
			return node.isLeader(false) && (API == null || !API.followersKeepUp(node));
		}
		catch (ReflectiveOperationException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/**
	 * Takes a task for JRaft's pool if this thread is in {@link #tryApply}, which runs it
	 * after the node is unlocked.
	 */
	static boolean defer(Runnable task) {
		List<Runnable> deferred = DEFERRED.get();
		return deferred != null && deferred.add(task);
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
				logger.info("Writes are a little slower with this version of JRaft: {}", ex.toString());
				return null;
			}
		}

		private static <T extends AccessibleObject> T open(T member) {
			member.setAccessible(true);
			return member;
		}

		/** Also counts a new server, which is no voter yet. */
		boolean followersKeepUp(NodeImpl node) throws ReflectiveOperationException {
			long oldest = node.getLastLogIndex() - MAX_BEHIND;
			for (Object replicator : ((Map<?, ?>) this.replicators.get(this.group.get(node))).values()) {
				if (Replicator.getNextIndexUnsafe((ThreadId) replicator) <= oldest) {
					return false;
				}
			}
			return true;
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
