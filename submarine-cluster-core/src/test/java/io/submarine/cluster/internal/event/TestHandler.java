package io.submarine.cluster.internal.event;

import java.util.List;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.event.ClusterEvent;

/** The callback with which a test defines the behavior of a listener. */
@FunctionalInterface
interface TestHandler {

	void handle(ClusterEvent<?> event) throws Exception;

	default void onGap(FeedGap gap) throws Exception {
	}

	default ListenerTarget forPayloads(Class<?>... types) {
		TestHandler handler = this;
		return new ListenerTarget() {

			@Override
			public List<Class<?>> payloads() {
				return List.of(types);
			}

			@Override
			public void handle(ClusterEvent<?> event) throws Exception {
				handler.handle(event);
			}

			@Override
			public void onGap(FeedGap gap) throws Exception {
				handler.onGap(gap);
			}

		};
	}

}
