package io.submarine.cluster.benchmark.other;

import io.submarine.cluster.benchmark.client.LockProgram;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;

/** A client process that takes Curator's {@link InterProcessMutex}. */
public final class CuratorClient {

	private CuratorClient() {
	}

	public static void main(String[] arguments) throws InterruptedException {
		int session = (int) LockProgram.Locks.SESSION.toMillis();
		CuratorFramework client = CuratorFrameworkFactory.newClient(arguments[0], session, session,
				new RetryNTimes(10, 500));
		client.start();
		client.blockUntilConnected();
		LockProgram.run((name) -> {
			InterProcessMutex mutex = new InterProcessMutex(client, "/" + name);
			mutex.acquire();
			// Only its own thread can release it. At SIGTERM, the end of the session
			// does.
			return () -> {
				if (mutex.isOwnedByCurrentThread()) {
					mutex.release();
				}
				else {
					client.close();
				}
			};
		});
	}

}
