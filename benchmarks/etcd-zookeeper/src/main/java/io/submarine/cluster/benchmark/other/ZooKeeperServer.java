package io.submarine.cluster.benchmark.other;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.benchmark.server.ServerProgram;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/**
 * A server of ZooKeeper with the times of its sample configuration. Arguments: own
 * address, all addresses, data folder. It also uses the two ports after its own.
 */
public final class ZooKeeperServer {

	private ZooKeeperServer() {
	}

	public static void main(String[] arguments) throws IOException {
		List<String> all = List.of(arguments[1].split(","));
		Path folder = Files.createDirectories(Path.of(arguments[2])).toAbsolutePath();
		Files.writeString(folder.resolve("myid"), Integer.toString(all.indexOf(arguments[0]) + 1));
		List<String> settings = new ArrayList<>(List.of("tickTime=2000", "initLimit=10", "syncLimit=5",
				"admin.enableServer=false", "dataDir=" + folder));
		for (String address : all) {
			int port = URI.create("//" + address).getPort();
			settings.add("server.%s=127.0.0.1:%s:%s".formatted(all.indexOf(address) + 1, port + 1, port + 2));
		}
		// With TLS, no port accepts plain connections.
		boolean tls = Boolean.getBoolean(ZKClientConfig.SECURE_CLIENT);
		String port = tls ? "secureClientPort" : "clientPort";
		settings.addAll(List.of("sslQuorum=" + tls, port + "Address=127.0.0.1",
				port + "=" + URI.create("//" + arguments[0]).getPort()));
		Path file = Files.write(folder.resolve("zoo.cfg"), settings);
		Peer server = new Peer();
		new Thread(() -> server.run(file)).start();
		ServerProgram.run(server::status, Map.of("serves-as-follower",
				(request) -> Message.of("done").with("answer", server.servesAsFollower())));
	}

	private static final class Peer extends QuorumPeerMain {

		private void run(Path settings) {
			try {
				initializeAndRun(new String[] { settings.toString() });
			}
			catch (Exception ex) {
				throw new IllegalStateException("The ZooKeeper server failed", ex);
			}
		}

		private boolean servesAsFollower() {
			var active = this.quorumPeer.getActiveServer();
			return active != null && active.getState().equals("follower") && active.getNumAliveConnections() > 0;
		}

		private ServerProgram.Status status() {
			var active = (this.quorumPeer != null) ? this.quorumPeer.getActiveServer() : null;
			return (active != null && active.isRunning())
					? new ServerProgram.Status(active.getState().equals("leader"), active.getLastProcessedZxid())
					: new ServerProgram.Status(false, -1);
		}

	}

}
