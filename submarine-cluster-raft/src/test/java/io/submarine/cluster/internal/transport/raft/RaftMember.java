package io.submarine.cluster.internal.transport.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.replicated.DroppableLinks;
import io.submarine.cluster.internal.server.raft.RaftEnvironment;
import io.submarine.cluster.internal.server.storage.RaftLogFiles;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.TimeoutExtension;
import io.submarine.cluster.internal.transport.ClusterPort;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.testing.Addresses;

/** A plain JRaft node with a cluster port, which can be stopped and started again. */
final class RaftMember implements AutoCloseable {

	static final String GROUP = "lines";

	final DroppableLinks links = new DroppableLinks();

	private final Path folder;

	private ServerAddress address;

	private ExecutorService executor;

	private ExecutorService inOrder;

	private ClusterPort port;

	private RaftTransport raft;

	private RaftLogFiles log;

	private RaftGroupService service;

	private Node node;

	private AppendingStateMachine lines;

	RaftMember(Path folder) throws IOException {
		this.folder = Files.createDirectories(folder);
		this.address = Addresses.onLoopback(1).get(0);
	}

	/** Binds a free port on the first call, and the same port on later calls. */
	ServerAddress bind() {
		this.executor = Executors.newFixedThreadPool(4);
		this.inOrder = Executors.newSingleThreadExecutor();
		this.port = new ClusterPort(GROUP, this.address, this.links.of(this.address, TransportSettings.DEFAULT));
		this.raft = new RaftTransport(this.port, new TimeoutExtension(Clock.SYSTEM));
		RaftEnvironment.registerProcessors(this.raft.server(), this.executor, this.inOrder);
		this.address = this.port.start();
		return this.address;
	}

	void start(Collection<ServerAddress> members) {
		Configuration peers = new Configuration(members.stream().map(RaftMember::peer).toList());
		this.lines = new AppendingStateMachine();
		NodeOptions options = new NodeOptions();
		options.setInitialConf(peers);
		options.setFsm(this.lines);
		options.setElectionTimeoutMs(2000);
		options.setRpcConnectTimeoutMs(300);
		options.setRpcDefaultTimeout(2000);
		options.setSnapshotIntervalSecs(3600);
		this.log = new RaftLogFiles(this.folder.resolve("log"));
		options.setServiceFactory(this.log.services());
		options.setLogUri(this.folder.resolve("log").toString());
		options.setRaftMetaUri(this.folder.resolve("meta").toString());
		options.setSnapshotUri(this.folder.resolve("snapshot").toString());
		options.setSharedElectionTimer(true);
		options.setSharedVoteTimer(true);
		options.setSharedStepDownTimer(true);
		options.setSharedSnapshotTimer(true);
		options.setSharedTimerPool(true);
		this.raft.identify(this.address);
		this.raft.attach(options, PeerIds::of);
		this.raft.keepConnected(members.stream().filter((member) -> !member.equals(this.address)).toList());
		this.service = new RaftGroupService(GROUP, peer(this.address), options, this.raft.server(), true);
		this.node = this.service.start(false);
	}

	static PeerId peer(ServerAddress address) {
		return PeerIds.of(address);
	}

	ServerAddress address() {
		return this.address;
	}

	Node node() {
		return this.node;
	}

	ClusterPort port() {
		return this.port;
	}

	AppendingStateMachine lines() {
		return this.lines;
	}

	boolean isRunning() {
		return this.node != null;
	}

	boolean isLeader() {
		return isRunning() && this.node.isLeader();
	}

	/** Appends a line, and completes with JRaft's status. */
	CompletableFuture<Status> append(String line) {
		CompletableFuture<Status> done = new CompletableFuture<>();
		this.node.apply(new Task(ByteBuffer.wrap(line.getBytes(StandardCharsets.UTF_8)), done::complete));
		return done;
	}

	CompletableFuture<Status> snapshot() {
		CompletableFuture<Status> done = new CompletableFuture<>();
		this.node.snapshot(done::complete);
		return done;
	}

	@Override
	public void close() {
		if (this.service != null) {
			this.service.shutdown();
			try {
				this.service.join();
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
			}
			this.log.close();
			this.service = null;
			this.node = null;
		}
		this.port.close();
		this.executor.shutdownNow();
		this.inOrder.shutdownNow();
	}

}
