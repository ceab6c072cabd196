package io.submarine.cluster.architecture.wrong.internal.state;

import java.util.concurrent.Executor;

record StartsThread(Executor executor) {
	Thread thread(Runnable task) {
		return new Thread(task);
	}

}
