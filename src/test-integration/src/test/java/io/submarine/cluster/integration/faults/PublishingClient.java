package io.submarine.cluster.integration.faults;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.integration.processes.ListeningServerMain.Numbered;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Publish;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A thread that publishes events one after the other and records the outcome of each. */
final class PublishingClient {

	private static final long PAUSE = Duration.ofMillis(FaultForm.choose(20, 4)).toNanos();

	private static final Duration LIMIT = Duration.ofSeconds(60);

	private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

	private final Thread thread = new Thread(this::run, "publishing");

	private final Queue<ReceivedEvent> published = new ConcurrentLinkedQueue<>();

	private final Set<String> unknown = ConcurrentHashMap.newKeySet();

	private final Queue<Throwable> unexpected = new ConcurrentLinkedQueue<>();

	private final ClusterClient client;

	private final Queue<NotAppliedException> refused = new ConcurrentLinkedQueue<>();

	private volatile boolean ending;

	PublishingClient(ClusterClient client) {
		this.client = client;
		this.thread.setDaemon(true);
		this.thread.start();
	}

	private void run() {
		try {
			for (int number = 1; !this.ending; number++) {
				publish(this.client.eventEncoder().encode(new Numbered(number), ""));
				LockSupport.parkNanos(PAUSE);
			}
		}
		catch (Throwable ex) {
			this.unexpected.add(ex);
		}
	}

	private void publish(Publish event) {
		try {
			Command command = Command.newBuilder().setPublish(event).build();
			long revision = ReplyReader
				.ofWrite("publish", this.client.write("publish", command, CALL_TIMEOUT),
						(reply) -> reply.getPublish().getRevision())
				.await();
			this.published.add(new ReceivedEvent(revision, event.getEvent().getId()));
		}
		catch (OutcomeUnknownException ex) {
			this.unknown.add(event.getEvent().getId());
		}
		catch (NotAppliedException ex) {
			// No listener may receive a rejected event.
			this.refused.add(ex);
		}
	}

	void awaitProgress(int events) {
		int before = this.published.size();
		await("%s more events".formatted(events)).atMost(LIMIT)
			.until(() -> !this.unexpected.isEmpty() || this.published.size() >= before + events);
	}

	void end() throws InterruptedException {
		this.ending = true;
		this.thread.join(LIMIT.toMillis());
		assertThat(this.thread.isAlive()).as("%s has ended", this.thread.getName()).isFalse();
		assertThat(this.unexpected).isEmpty();
	}

	/** Every event that listeners must receive, in order. */
	List<ReceivedEvent> published() {
		return List.copyOf(this.published);
	}

	/** Returns the exceptions of the rejected publish calls. */
	List<NotAppliedException> refused() {
		return List.copyOf(this.refused);
	}

	/** The ids of events whose outcome is unknown: listeners may receive them. */
	Set<String> unknown() {
		return Set.copyOf(this.unknown);
	}

}
