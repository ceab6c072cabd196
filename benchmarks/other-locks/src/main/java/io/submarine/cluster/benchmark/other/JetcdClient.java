package io.submarine.cluster.benchmark.other;

import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Lock;
import io.etcd.jetcd.support.Observers;
import io.submarine.cluster.benchmark.client.LockProgram;

/** A client process that takes the locks of etcd, all under one lease. */
public final class JetcdClient {

	private JetcdClient() {
	}

	public static void main(String[] arguments) throws Exception {
		Client client = Client.builder()
			.endpoints(Stream.of(arguments[0].split(",")).map((address) -> "http://" + address).toArray(String[]::new))
			.build();
		long lease = client.getLeaseClient().grant(LockProgram.Locks.SESSION.toSeconds()).get().getID();
		client.getLeaseClient().keepAlive(lease, Observers.observer((renewed) -> {
		}));
		Lock locks = client.getLockClient();
		LockProgram.run((name) -> {
			ByteSequence key = locks.lock(ByteSequence.from(name, StandardCharsets.UTF_8), lease).get().getKey();
			return () -> locks.unlock(key).get();
		});
	}

}
