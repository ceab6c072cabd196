package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.List;

import io.submarine.cluster.ServerAddress;

/**
 * Builds client settings for tests. Each setting keeps its default unless the test
 * overrides it.
 */
public final class TestSettings {

	private final ClientSettings defaults;

	private Duration operationTimeout;

	private Duration sessionTtl;

	private int maxPending;

	private Duration statusInterval;

	private Duration maxBackOff;

	private int callbackThreads;

	private boolean readsWithoutQuorum;

	private TestSettings(ClientSettings defaults) {
		this.defaults = defaults;
		this.operationTimeout = defaults.operationTimeout();
		this.sessionTtl = defaults.sessionTtl();
		this.maxPending = defaults.maxPending();
		this.statusInterval = defaults.statusInterval();
		this.maxBackOff = defaults.maxBackOff();
		this.callbackThreads = defaults.callbackThreads();
		this.readsWithoutQuorum = defaults.readsWithoutQuorum();
	}

	public static TestSettings of(String cluster, String memberName, List<ServerAddress> servers) {
		return new TestSettings(ClientSettings.of(cluster, memberName, servers));
	}

	public TestSettings operationTimeout(Duration value) {
		this.operationTimeout = value;
		return this;
	}

	public TestSettings sessionTtl(Duration value) {
		this.sessionTtl = value;
		return this;
	}

	public TestSettings maxPending(int value) {
		this.maxPending = value;
		return this;
	}

	public TestSettings statusInterval(Duration value) {
		this.statusInterval = value;
		return this;
	}

	public TestSettings maxBackOff(Duration value) {
		this.maxBackOff = value;
		return this;
	}

	public TestSettings callbackThreads(int value) {
		this.callbackThreads = value;
		return this;
	}

	public TestSettings readsWithoutQuorum(boolean value) {
		this.readsWithoutQuorum = value;
		return this;
	}

	public ClientSettings build() {
		return new ClientSettings(this.defaults.cluster(), this.defaults.cluster(), this.defaults.memberName(),
				this.defaults.servers(), this.operationTimeout, this.sessionTtl, this.maxPending, this.statusInterval,
				this.maxBackOff, this.callbackThreads, this.defaults.retryQueue(), this.readsWithoutQuorum);
	}

}
