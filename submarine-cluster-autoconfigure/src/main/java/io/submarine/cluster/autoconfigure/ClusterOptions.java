package io.submarine.cluster.autoconfigure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;

import org.springframework.util.backoff.BackOff;
import org.springframework.util.backoff.ExponentialBackOff;

/**
 * Options of a cluster whose defaults suit nearly every application, so that they have no
 * property. A {@link ClusterCustomizer} changes them. An invalid value fails the start of
 * the application. Not thread-safe.
 */
public final class ClusterOptions {

	private final String cluster;

	boolean registered = true;

	Duration reportInterval = Duration.ofSeconds(10);

	Duration usageWindow = Duration.ofMinutes(5);

	Duration sessionTimeout = Duration.ofSeconds(30);

	int watchThreads = 3;

	BackOff listenerBackOff = defaultBackOff();

	Duration listenerShutdownTimeout = Duration.ofSeconds(5);

	Duration submissionShutdownTimeout = Duration.ofSeconds(5);

	int maxLogEntriesInFlight = 4;

	Duration snapshotInterval = Duration.ofMinutes(10);

	final List<Consumer<NodeOptions>> nodeOptions = new ArrayList<>();

	final List<Consumer<RaftOptions>> raftOptions = new ArrayList<>();

	ClusterOptions(String cluster) {
		this.cluster = cluster;
	}

	private static BackOff defaultBackOff() {
		ExponentialBackOff backOff = new ExponentialBackOff(500, 2);
		backOff.setMaxInterval(10_000);
		backOff.setMaxAttempts(4);
		return backOff;
	}

	/**
	 * The cluster to which these options apply.
	 * @return {@code submarine-server} or {@code workbench-server}
	 */
	public String cluster() {
		return this.cluster;
	}

	/**
	 * Whether this process registers as a member, so that others find it and can send it
	 * events.
	 * @param registered true by default
	 */
	public void setRegistered(boolean registered) {
		this.registered = registered;
	}

	/**
	 * Sets how often the leader publishes the heartbeats and the usage of members.
	 * @param interval 10 s by default
	 */
	public void setReportInterval(Duration interval) {
		this.reportInterval = interval;
	}

	/**
	 * Sets the period that the averages of this process's usage cover.
	 * @param window 5 min by default; at least the interval of heartbeats
	 */
	public void setUsageWindow(Duration window) {
		this.usageWindow = window;
	}

	/**
	 * Sets the time without contact after which the cluster closes the session of this
	 * process. Until then, a write that was in flight when the connection broke is
	 * retried and applied exactly once; after it, its outcome may be unknown.
	 * @param timeout 30 s by default
	 */
	public void setSessionTimeout(Duration timeout) {
		this.sessionTimeout = timeout;
	}

	/**
	 * Sets how many listeners of watches run at the same time.
	 * @param threads 3 by default
	 */
	public void setWatchThreads(int threads) {
		this.watchThreads = threads;
	}

	/**
	 * Sets the pauses between attempts to handle an event. When they end, the event is
	 * published as a dead letter.
	 * @param backOff by default 4 pauses, of which the first takes 500 ms and each other
	 * one twice the time before
	 */
	public void setListenerBackOff(BackOff backOff) {
		this.listenerBackOff = backOff;
	}

	/**
	 * Sets how long a stopping application waits for event listeners to return before it
	 * interrupts them.
	 * @param timeout 5 s by default
	 */
	public void setListenerShutdownTimeout(Duration timeout) {
		this.listenerShutdownTimeout = timeout;
	}

	/**
	 * Sets how long a stopping application waits until submitted changes are committed.
	 * @param timeout 5 s by default
	 */
	public void setSubmissionShutdownTimeout(Duration timeout) {
		this.submissionShutdownTimeout = timeout;
	}

	/**
	 * Sets how many log entries the leader replicates at the same time at most. It uses
	 * one, and one more for each millisecond of the round trip to a majority.
	 * @param entries 4 by default
	 */
	public void setMaxLogEntriesInFlight(int entries) {
		this.maxLogEntriesInFlight = entries;
	}

	/**
	 * Sets how often a server writes a snapshot, if anything has changed.
	 * @param interval 10 min by default
	 */
	public void setSnapshotInterval(Duration interval) {
		this.snapshotInterval = interval;
	}

	/**
	 * Changes the options of JRaft's node, each time the server of this process starts.
	 * @param customizer gets the options with everything that the properties say; it must
	 * not change the state machine, the directories and the peers
	 */
	public void customizeNode(Consumer<NodeOptions> customizer) {
		this.nodeOptions.add(customizer);
	}

	/**
	 * Changes the options of JRaft's Raft implementation, each time the server of this
	 * process starts.
	 * @param customizer gets the options with everything that the properties say
	 */
	public void customizeRaft(Consumer<RaftOptions> customizer) {
		this.raftOptions.add(customizer);
	}

}
