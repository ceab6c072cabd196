package io.submarine.cluster.internal.event;

import java.util.concurrent.CountDownLatch;

/** Blocks all threads until it is opened. */
final class Gate {

	private final CountDownLatch reached = new CountDownLatch(1);

	private final CountDownLatch open = new CountDownLatch(1);

	void pass() throws InterruptedException {
		this.reached.countDown();
		this.open.await();
	}

	/** Waits until a thread has reached the gate. */
	void awaitReached() {
		TestListeners.await().until(() -> this.reached.getCount() == 0);
	}

	void open() {
		this.open.countDown();
	}

}
