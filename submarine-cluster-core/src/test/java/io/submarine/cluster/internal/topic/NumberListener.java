package io.submarine.cluster.internal.topic;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.submarine.cluster.topic.ClusterTopics;
import io.submarine.cluster.topic.TopicListener;

/**
 * Records the numbers and gaps that a subscription receives.
 */
public class NumberListener implements TopicListener<Integer> {

	public static final int GAP = -1;

	private final Queue<Integer> calls = new ConcurrentLinkedQueue<>();

	public NumberListener subscribe(ClusterTopics topics, String topic) {
		topics.subscribe(topic, Integer.class, this);
		return this;
	}

	@Override
	public void onMessage(Integer message) {
		this.calls.add(message);
	}

	@Override
	public void onGap() {
		this.calls.add(GAP);
	}

	public List<Integer> calls() {
		return List.copyOf(this.calls);
	}

}
