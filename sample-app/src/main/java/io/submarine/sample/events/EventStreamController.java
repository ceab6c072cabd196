package io.submarine.sample.events;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.FeedGap;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.metadata.WatchListener;
import io.submarine.cluster.metadata.WatchOptions;
import io.submarine.sample.web.EventStream;
import io.submarine.sample.web.EventStreams;
import io.submarine.sample.web.FirstRevision;
import org.jspecify.annotations.Nullable;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/**
 * REST controller that streams all cluster events as server-sent events, including events
 * that were sent to other members. The ID of each server-sent event is the revision of
 * the cluster event. Payloads are forwarded unchanged, without being deserialized.
 */
@RestController
class EventStreamController {

	private final EventStreams streams;

	EventStreamController(EventStreams streams) {
		this.streams = streams;
	}

	@GetMapping("/api/events")
	SseEmitter events(Cluster cluster, @RequestParam(name = "from", required = false) @Nullable Long from,
			@RequestHeader(name = "Last-Event-ID", required = false) @Nullable Long lastEventId) {
		Long first = FirstRevision.of(from, lastEventId);
		WatchOptions begin = (first != null) ? WatchOptions.after(first - 1) : WatchOptions.fromNow();
		return this.streams.open((stream) -> cluster.events()
			.subscribe(byte[].class, new Sender(stream), begin, WatchOptions.executor(stream.executor())));
	}

	private record Sender(EventStream stream) implements WatchListener<ClusterEvent<byte[]>> {

		@Override
		public void onNext(ClusterEvent<byte[]> event) {
			this.stream.send(event.revision(), EventJson.of(event));
		}

		@Override
		public void onGap(FeedGap gap) {
			this.stream.send(gap.toRevision(), "GAP", gap);
		}

		@Override
		public void onError(Throwable error) {
			// Closing the stream makes the HTTP client reconnect. It can resume after
			// the last event that it received, on any server.
			this.stream.close();
		}

	}

}
