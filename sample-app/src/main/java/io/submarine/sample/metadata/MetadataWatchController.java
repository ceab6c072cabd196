package io.submarine.sample.metadata;

import java.util.Optional;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.FeedGap;
import io.submarine.cluster.metadata.MetadataChange;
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
 * REST controller that streams changes to the key-value store as server-sent events. The
 * ID of each event is the revision of the change, so an HTTP client can resume the stream
 * with the {@code Last-Event-ID} header.
 */
@RestController
class MetadataWatchController {

	private final EventStreams streams;

	MetadataWatchController(EventStreams streams) {
		this.streams = streams;
	}

	@GetMapping("/api/metadata-watch")
	SseEmitter watch(Cluster cluster, @RequestParam(name = "prefix", defaultValue = "") String prefix,
			@RequestParam(name = "from", required = false) @Nullable Long from,
			@RequestHeader(name = "Last-Event-ID", required = false) @Nullable Long lastEventId) {
		Long first = FirstRevision.of(from, lastEventId);
		WatchOptions begin = (first != null) ? WatchOptions.after(first - 1) : WatchOptions.fromNow();
		return this.streams.open((stream) -> cluster.metadata()
			.watch(prefix, byte[].class, new Sender(stream), begin, WatchOptions.executor(stream.executor())));
	}

	private record Sender(EventStream stream) implements WatchListener<MetadataChange<byte[]>> {

		@Override
		public void onNext(MetadataChange<byte[]> change) {
			Optional.ofNullable(change.entry())
				.ifPresentOrElse((entry) -> this.stream.send(change.revision(), "PUT", EntryJson.of(entry)),
						() -> this.stream.send(change.revision(), "DELETE",
								new DeletionJson(change.key(), change.revision())));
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

	record DeletionJson(String key, long revision) {

	}

}
