package io.submarine.cluster.integration.processes;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

import com.alipay.sofa.jraft.JRaftServiceFactory;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;

/**
 * Halts a server process, or cuts it off from the other servers, exactly at a
 * {@link CrashPoint}. The test and the servers share files for that, which also reach a
 * server before it has started.
 *
 * @param folder the folder of the test
 * @param server the address of the server
 */
public record ServerFaults(Path folder, String server) {

	private static final String HALT = "halt";

	private static final String ISOLATE = "isolate";

	private static final String ISOLATED = "isolated";

	private static final Duration SLOW_WRITE = Duration.ofMillis(300);

	public void haltAt(CrashPoint point) throws IOException {
		Files.createFile(file(HALT + point));
	}

	public void isolateAt(CrashPoint point) throws IOException {
		Files.createFile(file(ISOLATE + point));
	}

	public boolean isIsolated() {
		return file(ISOLATED).toFile().exists();
	}

	public void heal() throws IOException {
		Files.delete(file(ISOLATED));
	}

	private Path file(String name) {
		return this.folder.resolve(this.server.replace(':', '-') + "-" + name);
	}

	/** Has the Raft log of the server in this process look for crash points. */
	void watchLog(NodeOptions options, PeerId self) {
		JRaftServiceFactory real = options.getServiceFactory();
		options.setServiceFactory(new DefaultJRaftServiceFactory() {

			@Override
			public LogStorage createLogStorage(String uri, RaftOptions raft) {
				return watched(real.createLogStorage(uri, raft), self);
			}

			@Override
			public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions raft) {
				return real.createRaftMetaStorage(uri, raft);
			}

		});
	}

	private LogStorage watched(LogStorage log, PeerId self) {
		return (LogStorage) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] { LogStorage.class },
				(proxy, method, arguments) -> {
					List<?> entries = method.getName().equals("appendEntries") ? (List<?>) arguments[0] : List.of();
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
			// A slow disk: what a leader has sent meanwhile reaches its followers.
			LockSupport.parkNanos(point.written() ? 0 : SLOW_WRITE.toNanos());
			Runtime.getRuntime().halt(1);
		}
		if (Files.deleteIfExists(file(ISOLATE + point))) {
			Files.createFile(file(ISOLATED));
		}
	}

	/**
	 * Drops the requests of the server in this process, if it or their receiver is cut
	 * off.
	 */
	ClientInterceptor links() {
		return new ClientInterceptor() {

			@Override
			public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options,
					Channel next) {
				ServerFaults receiver = new ServerFaults(folder(), next.authority());
				return new SimpleForwardingClientCall<>(next.newCall(method, options)) {

					@Override
					public void sendMessage(Q message) {
						if (!isIsolated() && !receiver.isIsolated()) {
							super.sendMessage(message);
						}
					}

				};
			}

		};
	}

}
