package io.submarine.cluster.internal.server.sql;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.TopicItem;
import io.submarine.cluster.internal.protocol.TopicLog;
import io.submarine.cluster.internal.protocol.TopicPublish;
import io.submarine.cluster.internal.protocol.TopicPublishReply;
import io.submarine.cluster.internal.server.read.TopicRelay;

/**
 * Carries topic messages in the rows of the log. They change no state, and reach the
 * subscribers through this instance's relay. This class is thread-safe.
 *
 * @param relay the buffer from which this instance's subscribers read
 * @param appender the appender
 * @param budgets the budgets
 */
record LogTopics(TopicRelay relay, LogAppender appender, Budgets budgets) {

	/**
	 * Writes a batch to the log. The publisher retries a rejected batch until its buffer
	 * overflows, and then sends markers, which the subscribers report as gaps.
	 */
	void publish(TopicPublish request, Consumer<TopicPublishReply.Builder> onPublished, Consumer<Refusal> onRefused) {
		if (request.getItemsCount() == 0 || request.getRelay() != this.relay.id()) {
			onPublished.accept(this.relay.publish(request, true));
			return;
		}
		Refusal refusal = this.budgets.topicRefusal();
		if (refusal != null) {
			onRefused.accept(refusal);
			return;
		}
		this.appender.submit((row) -> row.addAllTopicItems(request.getItemsList()),
				(row) -> onPublished.accept(TopicPublishReply.newBuilder().setRelay(this.relay.id())), onRefused);
	}

	/**
	 * Passes the messages of a row to the relay. This instance may have joined in the
	 * middle of a publisher's series, so a marker first says where the series continues.
	 * The relay ignores the marker if it has the earlier messages.
	 */
	void applied(List<TopicItem> items) {
		Set<Long> series = new HashSet<>();
		List<TopicItem> all = new ArrayList<>();
		for (TopicItem item : items) {
			long previous = TopicLog.firstSequence(item) - 1;
			if (series.add(TopicLog.series(item)) && previous > 0) {
				all.add(TopicItem.newBuilder()
					.setPublisher(item.getPublisher())
					.setSessionEvent(item.getSessionEvent())
					.setSequence(previous)
					.setAgeUnknown(true)
					.build());
			}
			all.add(item);
		}
		this.relay.publish(TopicPublish.newBuilder().setRelay(this.relay.id()).addAllItems(all).build(), true);
	}

}
