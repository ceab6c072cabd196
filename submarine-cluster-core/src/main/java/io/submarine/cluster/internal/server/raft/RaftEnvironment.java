package io.submarine.cluster.internal.server.raft;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.logging.Filter;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.ProtobufMsgFactory;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.PingRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.GetFileRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.InstallSnapshotRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.ReadIndexRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.RequestVoteRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.TimeoutNowRequestProcessor;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import com.alipay.sofa.jraft.util.Utils;
import com.alipay.sofa.jraft.util.concurrent.DefaultFixedThreadsExecutorGroupFactory;
import com.alipay.sofa.jraft.util.concurrent.FixedThreadsExecutorGroup;
import io.submarine.cluster.internal.concurrent.BoundedPool;
import io.submarine.cluster.internal.concurrent.DaemonThreads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What JRaft has once per process. */
public final class RaftEnvironment {

	private static final Logger logger = LoggerFactory.getLogger(RaftEnvironment.class);

	private static final Set<String> GROUPS = ConcurrentHashMap.newKeySet();

	private static final int CLOSURE_THREADS = 8;

	private static final int CLOSURE_QUEUE = 16 * 1024;

	/**
	 * Warns of each class of JRaft's messages, because an old protobuf has generated
	 * them. Only servers of the cluster can send these. Warnings of the application's own
	 * classes are kept.
	 */
	private static final java.util.logging.Logger PROTOBUF_LOGGER = java.util.logging.Logger
		.getLogger("com.google.protobuf.GeneratedMessage");

	private static boolean prepared;

	private static boolean filtered;

	/**
	 * Replaces the threads that JRaft shares between nodes, once a node was abandoned.
	 */
	private static @Nullable FixedThreadsExecutorGroup responseThreads;

	private RaftEnvironment() {
	}

	/** Prepares the process before other classes of JRaft are loaded. */
	public static synchronized void prepare() {
		if (!prepared) {
			prepared = true;

			filterProtobufWarnings();
			// Otherwise each thread keeps up to 256 buffers of requests, of up to 4 MiB
			// each.
			System.getProperties().putIfAbsent("jraft.max_collector_size_per_thread", "0");
			// The slowest part of the start of a node runs while port and files are
			// opened.
			DaemonThreads.create("submarine-cluster-messages", ProtobufMsgFactory::load).start();
			loadNodeWithoutSignalHandler();
		}
	}

	/** Call it before a message of JRaft is read. */
	public static synchronized void filterProtobufWarnings() {
		if (!filtered) {
			filtered = true;
			Filter before = PROTOBUF_LOGGER.getFilter();
			PROTOBUF_LOGGER
				.setFilter((message) -> !String.valueOf(message.getMessage()).contains("com.alipay.sofa.jraft.")
						&& (before == null || before.isLoggable(message)));
		}
	}

	/**
	 * When the class of its node is loaded, JRaft takes over the signal SIGUSR2, and then
	 * writes three files at each signal. On Unix the JVM's Flight Recorder samples
	 * threads by that signal. It would get no samples, and keep the server busy with
	 * files. So this restores the earlier handler. It uses reflection because the
	 * compiler warns of each use of {@code sun.misc}.
	 */
	private static void loadNodeWithoutSignalHandler() {
		try {
			Class<?> type = Class.forName("sun.misc.Signal");
			Class<?> handler = Class.forName("sun.misc.SignalHandler");
			Object signal = type.getConstructor(String.class).newInstance("USR2");
			Method handle = type.getMethod("handle", type, handler);
			Object before = handle.invoke(null, signal, handler.getField("SIG_IGN").get(null));
			try {
				Class.forName("com.alipay.sofa.jraft.core.NodeImpl");
			}
			finally {
				handle.invoke(null, signal, before);
			}
		}
		catch (ReflectiveOperationException ex) {
			logger.debug("The handler of SIGUSR2 cannot be changed in this JVM", ex);
		}
	}

	/**
	 * Gives a group's closures a limited queue. JRaft's own pool has none, and throws in
	 * the middle of its handlers when all threads are busy.
	 */
	static void registerClosures(String group) {
		if (GROUPS.add(group)) {
			ThreadPoolsFactory.registerThreadPool(group, Closures.POOL);
		}
	}

	/**
	 * Keeps later nodes from shared threads, which an abandoned node may have blocked.
	 */
	static synchronized void replaceSharedThreads() {
		responseThreads = DefaultFixedThreadsExecutorGroupFactory.INSTANCE.newExecutorGroup(
				Utils.APPEND_ENTRIES_THREADS_SEND, "Append-Entries-Thread-Send",
				Utils.MAX_APPEND_ENTRIES_TASKS_PER_THREAD, true);
		Closures.POOL.setMaximumPoolSize(Closures.POOL.getMaximumPoolSize() + CLOSURE_THREADS);
		Closures.POOL.setCorePoolSize(Closures.POOL.getMaximumPoolSize());
	}

	/** Has a node share its threads with others, unless one of those was abandoned. */
	static synchronized void shareThreads(NodeOptions options) {
		boolean shared = responseThreads == null;
		options.setSharedElectionTimer(shared);
		options.setSharedVoteTimer(shared);
		options.setSharedSnapshotTimer(shared);
		options.setSharedTimerPool(shared);
		options.setAppendEntriesExecutors(responseThreads);
	}

	/**
	 * Registers what peers may request. Changes of voters are not among it.
	 * @param executor handles requests that may block
	 * @param inOrder does so for a leader's entries, one request at a time
	 */
	public static void registerProcessors(RpcServer server, Executor executor, Executor inOrder) {
		server.registerProcessor(new AppendEntriesProcessor(executor, inOrder));
		server.registerProcessor(new RequestVoteRequestProcessor(executor));
		server.registerProcessor(new TimeoutNowRequestProcessor(executor));
		server.registerProcessor(new ReadIndexRequestProcessor(executor));
		server.registerProcessor(new InstallSnapshotRequestProcessor(executor));
		server.registerProcessor(new GetFileRequestProcessor(executor));
		server.registerProcessor(new PingRequestProcessor(executor));
	}

	/** One pool for all groups, because JRaft cannot unregister the pool of a group. */
	private static final class Closures {

		private static final ThreadPoolExecutor POOL = new BoundedPool(new DaemonThreads("raft-closures"),
				CLOSURE_THREADS, Duration.ofSeconds(2), CLOSURE_QUEUE, new ThreadPoolExecutor.CallerRunsPolicy()) {

			@Override
			public void execute(Runnable task) {
				if (!DirectApply.defer(task)) {
					super.execute(task);
				}
			}

		};

	}

}
