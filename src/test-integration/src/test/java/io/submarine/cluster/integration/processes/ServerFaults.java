package io.submarine.cluster.integration.processes;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import com.alipay.sofa.jraft.JRaftServiceFactory;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.security.AuthenticationContext;
import io.submarine.cluster.internal.security.ConnectionSecurity;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.support.concurrent.LogQueue;
import io.submarine.cluster.internal.transport.frame.FrameEncoder.Batch;
import io.submarine.cluster.internal.transport.frame.FrameType;

/**
 * Halts a server process, or cuts it off from the other servers, exactly at a
 * {@link CrashPoint}, or slows its votes down. The test and the servers share files for
 * that, which also reach a server before it has started.
 *
 * @param folder the folder of the test
 * @param server the address of the server
 */
public record ServerFaults(Path folder, String server) {

	private static final String HALT = "halt";

	private static final String ISOLATE = "isolate";

	private static final String ISOLATED = "isolated";

	private static final String SPARED = "spared";

	private static final String SLOW_VOTES = "slow-votes";

	private static final String DISK_HANGS = "disk-hangs";

	private static final String CALLS_DROPPED = "calls-dropped";

	private static final Duration SLOW_WRITE = Duration.ofMillis(300);

	private static final Duration SLOW_VOTE = Duration.ofMillis(200);

	public void haltAt(CrashPoint point) throws IOException {
		Files.createFile(file(HALT + point));
	}

	/**
	 * Has the next process halt at a step of its storage.
	 * @param message how the log message of that step begins
	 * @param count at which of these messages, from 1
	 * @throws IOException if the file cannot be written
	 */
	public void haltAt(String message, int count) throws IOException {
		Files.write(file(HALT), List.of(message, Integer.toString(count)));
	}

	public void isolateAt(CrashPoint point) throws IOException {
		Files.createFile(file(ISOLATE + point));
	}

	/**
	 * Delays each write of term and vote, during which JRaft's node is locked.
	 * @throws IOException if the file cannot be written
	 */
	public void slowDownVotes() throws IOException {
		Files.createFile(file(SLOW_VOTES));
	}

	/**
	 * Keeps writes of the log and the vote from returning, or lets them return again.
	 * @throws IOException if the file cannot be written
	 */
	public void setDiskHangs(boolean hangs) throws IOException {
		set(DISK_HANGS, hangs);
	}

	/**
	 * Drops the calls that this server makes, but not its answers, or ends that.
	 * @throws IOException if the file cannot be written
	 */
	public void setCallsDropped(boolean dropped) throws IOException {
		set(CALLS_DROPPED, dropped);
	}

	private void set(String name, boolean on) throws IOException {
		if (on) {
			Files.createFile(file(name));
		}
		else {
			Files.delete(file(name));
		}
	}

	private void awaitDisk() {
		while (file(DISK_HANGS).toFile().exists()) {
			LockSupport.parkNanos(SLOW_VOTE.toNanos());
		}
	}

	public void isolate() throws IOException {
		Files.createFile(file(ISOLATED));
	}

	/**
	 * Keeps some connections of this server while it is cut off, until it is healed.
	 * @param others their addresses
	 * @throws IOException if the file cannot be written
	 */
	public void spare(List<String> others) throws IOException {
		Files.write(file(SPARED), others);
	}

	private boolean isCutFrom(String other) {
		try {
			return isIsolated() && !Files.readAllLines(file(SPARED)).contains(other);
		}
		catch (IOException ex) {
			// Without the file, no connection is exempt from the partition.
			return isIsolated();
		}
	}

	public boolean isIsolated() {
		return file(ISOLATED).toFile().exists();
	}

	public void heal() throws IOException {
		Files.delete(file(ISOLATED));
		Files.deleteIfExists(file(SPARED));
	}

	private Path file(String name) {
		return this.folder.resolve(this.server.replace(':', '-') + "-" + name);
	}

	/** Makes this process halt when it logs the message that the test has selected. */
	void watchMessages() throws IOException {
		if (!Files.exists(file(HALT))) {
			return;
		}
		List<String> point = Files.readAllLines(file(HALT));
		Files.delete(file(HALT));
		AtomicInteger left = new AtomicInteger(Integer.parseInt(point.get(1)));
		// The server would otherwise continue while the message waits in the queue.
		System.setProperty(LogQueue.BYPASS, "true");
		((LoggerContext) LoggerFactory.getILoggerFactory()).addTurboFilter(new TurboFilter() {
			@Override
			public FilterReply decide(Marker marker, Logger logger, Level level, String message, Object[] arguments,
					Throwable cause) {
				if (message == null) {
					// The library passes a message on only if its level is enabled.
					return logger.getName().startsWith("io.submarine.") ? FilterReply.ACCEPT : FilterReply.NEUTRAL;
				}
				if (message.startsWith(point.get(0)) && left.decrementAndGet() == 0) {
					Runtime.getRuntime().halt(1);
				}
				return FilterReply.NEUTRAL;
			}
		});
	}

	/**
	 * Wraps the Raft storage of this server, so that writes trigger the configured crash
	 * points and delays.
	 */
	void watchLog(NodeOptions options, PeerId self) {
		JRaftServiceFactory real = options.getServiceFactory();
		options.setServiceFactory(new DefaultJRaftServiceFactory() {

			@Override
			public LogStorage createLogStorage(String uri, RaftOptions raft) {
				return watched(real.createLogStorage(uri, raft), self);
			}

			@Override
			public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions raft) {
				return slowed(real.createRaftMetaStorage(uri, raft));
			}

		});
	}

	private RaftMetaStorage slowed(RaftMetaStorage votes) {
		return (RaftMetaStorage) Proxy.newProxyInstance(getClass().getClassLoader(),
				new Class<?>[] { RaftMetaStorage.class }, (proxy, method, arguments) -> {
					if (method.getName().startsWith("set")) {
						awaitDisk();
					}
					if (method.getName().startsWith("set") && Files.exists(file(SLOW_VOTES))) {
						Thread.sleep(SLOW_VOTE.toMillis());
					}
					return method.invoke(votes, arguments);
				});
	}

	private LogStorage watched(LogStorage log, PeerId self) {
		return (LogStorage) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] { LogStorage.class },
				(proxy, method, arguments) -> {
					List<?> entries = method.getName().equals("appendEntries") ? (List<?>) arguments[0] : List.of();
					if (!entries.isEmpty()) {
						awaitDisk();
					}
					pass(entries, self, false);
					Object result = method.invoke(log, arguments);
					pass(entries, self, true);
					return result;
				});
	}

	private void pass(List<?> entries, PeerId self, boolean written) throws IOException {
		for (Object each : entries) {
			if (each instanceof LogEntry entry && entry.getPeers() != null) {
				boolean joint = entry.getOldPeers() != null && !entry.getOldPeers().isEmpty();
				pass(entry.getPeers().contains(self) ? new CrashPoint(entry.getPeers().size(), joint, written)
						: new CrashPoint(0, false, written));
			}
		}
	}

	private void pass(CrashPoint point) throws IOException {
		if (Files.deleteIfExists(file(HALT + point))) {
			// Simulate a slow disk, so that the log entries that a leader has already
			// sent reach its followers before the crash.
			LockSupport.parkNanos(point.written() ? 0 : SLOW_WRITE.toNanos());
			Runtime.getRuntime().halt(1);
		}
		if (Files.deleteIfExists(file(ISOLATE + point))) {
			isolate();
		}
	}

	/**
	 * Returns connections without authentication, which drop the requests of this server
	 * while the sender or the receiver is partitioned.
	 */
	ConnectionSecurity links() {
		return new ConnectionSecurity() {

			@Override
			public void accept(Channel channel, AuthenticationContext connection) {
				NONE.accept(channel, connection);
			}

			@Override
			public void connect(Channel channel, Identity self, ServerAddress address) {
				ServerFaults receiver = new ServerFaults(folder(), address.toString());
				channel.pipeline().addLast(new ChannelOutboundHandlerAdapter() {

					@Override
					public void write(ChannelHandlerContext context, Object batch, ChannelPromise promise) {
						var _ = context.write(reaches(receiver) ? batch : withoutRequests((Batch) batch), promise);
					}

				});
			}

		};
	}

	private boolean reaches(ServerFaults receiver) {
		return !isCutFrom(receiver.server()) && !receiver.isCutFrom(server()) && !file(CALLS_DROPPED).toFile().exists();
	}

	private static Batch withoutRequests(Batch batch) {
		return new Batch(batch.frames()
			.stream()
			.filter((frame) -> frame.type() == FrameType.GREETING || frame.type() == FrameType.PING)
			.toList());
	}

}
