package io.submarine.cluster.integration.processes;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.internal.transport.NetworkConnector;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.metadata.ClusterLease;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.WriteOptions;

/**
 * A client that binds an entry to its lease, and stores the entry again with a new lease
 * whenever the lease is lost. The arguments are the server list and the key. The process
 * runs until it is killed.
 */
public final class LeaseHolderMain {

	/** The time to live of the lease. */
	public static final Duration TTL = Duration.ofSeconds(2);

	/** On a busy machine the servers may be without a leader for a while. */
	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	/** Printed at startup, followed by the system time of the process. */
	public static final String CLOCK = "clock ";

	private final ClusterMetadataTemplate metadata;

	private final String key;

	private LeaseHolderMain(ClusterMetadataTemplate metadata, String key) {
		this.metadata = metadata;
		this.key = key;
	}

	public static void main(String[] arguments) throws IOException {
		RoutedClusterClient client = new RoutedClusterClient(
				ClientSettings.of(ClusterProcesses.CLUSTER, "holder",
						Arrays.stream(arguments[0].split(",")).map(ServerAddress::parse).toList()),
				new NetworkConnector(ClusterProcesses.CLUSTER, "holder", TransportSettings.DEFAULT), null);
		System.out.println(CLOCK + System.currentTimeMillis());
		client.start();
		new LeaseHolderMain(MetadataTemplates.of(client).withTimeout(TIMEOUT), arguments[1]).hold();
		while (System.in.read() >= 0) {
			Thread.onSpinWait();
		}
	}

	private void hold() {
		ClusterLease lease = this.metadata.leases().hold(TTL);
		lease.onLost(() -> holdAnother(lease));
		this.metadata.put(this.key, ProcessHandle.current().pid(), WriteOptions.lease(lease.id()));
	}

	private void holdAnother(ClusterLease lost) {
		System.out.println("lease " + lost.id() + " is lost");
		hold();
	}

}
