package io.submarine.cluster.internal.observation;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.RequestId;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a {@link ClusterClient} to record a Micrometer observation for each operation
 * that the application performs. Each method delegates to the {@code ClusterClient}
 * method of the same name. If the registry has no handlers, this wrapper does not
 * allocate any objects.
 */
public final class ObservedClient {

	private final ClusterClient client;

	private final ObservationRegistry registry;

	public ObservedClient(ClusterClient client, ObservationRegistry registry) {
		this.client = client;
		this.registry = registry;
	}

	public CompletableFuture<Reply> write(String what, Command command, Duration timeout) {
		if (this.registry.isNoop()) {
			return this.client.write(what, command, timeout);
		}
		Map<String, String> headers = new HashMap<>();
		Observation observation = command.hasPublish() ? ClusterObservations.publish(this.registry,
				this.client.cluster(), command.getPublish().getEvent(), headers)
				: writeObservation(operation(command), headers);
		return observe(observation, () -> this.client.write(what, EventHeaders.add(command, headers), timeout),
				Reply::getRevision);
	}

	private static String operation(Command command) {
		return switch (command.getOperationCase()) {
			case PUT -> "put";
			case DELETE -> "delete";
			case TRANSACTION -> "commit";
			case LEASE_GRANT -> "grant";
			case LEASE_REVOKE -> "revoke";
			default -> "other";
		};
	}

	public CompletableFuture<Long> enqueue(String what, Operation change, boolean replaceable) {
		return this.registry.isNoop() ? this.client.enqueue(what, change, replaceable)
				: observe(writeObservation("submit", new HashMap<>()),
						() -> this.client.enqueue(what, change, replaceable), Long::longValue);
	}

	public CompletableFuture<Reply> resubmit(RequestId request, Duration timeout) {
		return this.registry.isNoop() ? this.client.resubmit(request, timeout)
				: observe(writeObservation("resubmit", new HashMap<>()), () -> this.client.resubmit(request, timeout),
						Reply::getRevision);
	}

	private Observation writeObservation(String operation, Map<String, String> headers) {
		return ClusterObservations.write(this.registry, this.client.cluster(), operation, headers);
	}

	public CompletableFuture<QueryReply> query(String what, Query query, Duration timeout) {
		return this.registry.isNoop() ? this.client.query(what, query, timeout)
				: observe(read(query.hasGet() ? "get" : "list", query.getConsistency()),
						() -> this.client.query(what, query, timeout), QueryReply::getRevision);
	}

	public StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver) {
		if (this.registry.isNoop()) {
			return this.client.scan(request, receiver);
		}
		ObservedScan scan = new ObservedScan(read("scan", request.getConsistency()), receiver);
		return scan.endWith(start(scan.observation, () -> this.client.scan(request, scan)));
	}

	private Observation read(String operation, Query.Consistency consistency) {
		return ClusterObservations.read(this.registry, this.client.cluster(), operation, consistency);
	}

	/**
	 * Observes an asynchronous call. The observation is stopped before the returned
	 * future completes.
	 */
	private static <R> CompletableFuture<R> observe(Observation observation, Supplier<CompletableFuture<R>> call,
			ToLongFunction<R> revision) {
		CompletableFuture<R> observed = new CompletableFuture<>();
		var unused = start(observation, call).whenComplete((answer, failure) -> {
			// Complete the caller's future even if an observation handler throws an
			// exception.
			try {
				end(observation, (failure == null) ? revision.applyAsLong(answer) : 0, failure);
			}
			finally {
				if (failure != null) {
					observed.completeExceptionally(failure);
				}
				else {
					observed.complete(answer);
				}
			}
		});
		return observed;
	}

	/**
	 * Starts the observation and then makes the call. The order matters because the
	 * tracer injects its headers when the observation starts.
	 */
	private static <R> R start(Observation observation, Supplier<R> call) {
		observation.start();
		try {
			return call.get();
		}
		catch (RuntimeException ex) {
			end(observation, 0, ex);
			throw ex;
		}
	}

	private static void end(Observation observation, long revision, @Nullable Throwable failure) {
		observation.highCardinalityKeyValue("revision", Long.toString(revision));
		if (failure != null) {
			observation.error(failure);
		}
		observation.stop();
	}

	/**
	 * Wraps the receiver of a scan, and stops the observation when the scan finishes,
	 * fails or is canceled.
	 */
	private static final class ObservedScan implements StreamReceiver<ScanPage> {

		private final Observation observation;

		private final StreamReceiver<ScanPage> receiver;

		private final AtomicBoolean ended = new AtomicBoolean();

		private volatile long revision;

		ObservedScan(Observation observation, StreamReceiver<ScanPage> receiver) {
			this.observation = observation;
			this.receiver = receiver;
		}

		StreamCall endWith(StreamCall pages) {
			return new StreamCall() {
				@Override
				public void request(int parts) {
					pages.request(parts);
				}

				@Override
				public void cancel() {
					end(null);
					pages.cancel();
				}
			};
		}

		private void end(@Nullable Throwable failure) {
			if (this.ended.compareAndSet(false, true)) {
				ObservedClient.end(this.observation, this.revision, failure);
			}
		}

		@Override
		public void onNext(ScanPage page) {
			this.revision = page.getRevision();
			this.receiver.onNext(page);
		}

		@Override
		public void onEnd() {
			end(null);
			this.receiver.onEnd();
		}

		@Override
		public void onFailure(LinkException failure) {
			end(failure);
			this.receiver.onFailure(failure);
		}

	}

}
