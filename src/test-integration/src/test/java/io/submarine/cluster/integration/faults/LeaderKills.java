package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.ListeningServerMain;
import io.submarine.cluster.integration.processes.TestFolder;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.WatchOptions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import static org.awaitility.Awaitility.await;

/**
 * Kills and restarts the leader several times while clients write, read, watch, publish
 * and listen, and while all servers listen. The scenario runs once per test class, and
 * the tests check its results.
 */
final class LeaderKills implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {

	static final int KILLS = FaultForm.choose(2, 10);

	private static final int CALLS = 100;

	private static final int EVENTS = 30;

	private static final int SERVERS = 3;

	private final ClusterProcesses cluster = ClusterProcesses.listening();

	private final Workload load = new Workload();

	private final RecordingWatch watch = new RecordingWatch(this.load.history());

	private final List<Integer> leaders = new ArrayList<>();

	private @Nullable ClusterMetadataTemplate metadata;

	private @Nullable ListeningClient listener;

	private @Nullable PublishingClient publisher;

	private boolean failed;

	@Override
	public void beforeAll(ExtensionContext context) throws Exception {
		this.cluster.start(TestFolder.create(context.getRequiredTestClass().getSimpleName()));
		this.metadata = this.cluster.client("one");
		this.listener = new ListeningClient(this.cluster.routedClient("listening"));
		this.listener.start();
		for (int server = 0; server < SERVERS; server++) {
			this.cluster.awaitLogged(server, ListeningServerMain.LISTENING);
		}
		var _ = this.cluster.client("watching")
			.watch(this.load.prefix(), String.class, this.watch, WatchOptions.fromNow());
		this.load.start(this.metadata, 3, 1).start(this.cluster.client("other"), 3, 1);
		this.publisher = new PublishingClient(this.listener.client());
		for (int kill = 0; kill < KILLS; kill++) {
			killLeader(this.publisher);
		}
		this.load.end();
		this.publisher.end();
	}

	private void killLeader(PublishingClient publishing) {
		awaitProgress(publishing);
		int killed = this.cluster.leader();
		this.cluster.process(killed).kill();
		// The other servers elect a new leader before the killed server has finished
		// restarting.
		this.cluster.restart(killed);
		awaitProgress(publishing);
		this.leaders.add(this.cluster.leader());
		this.cluster.awaitCaughtUp(killed);
	}

	private void awaitProgress(PublishingClient publishing) {
		this.load.awaitProgress(CALLS);
		publishing.awaitProgress(EVENTS);
	}

	@Override
	public void afterEach(ExtensionContext context) {
		this.failed |= context.getExecutionException().isPresent();
	}

	@Override
	public void afterAll(ExtensionContext context) throws Exception {
		if (this.listener != null) {
			this.listener.stop();
		}
		this.cluster.stop(this.failed || context.getExecutionException().isPresent());
	}

	Workload load() {
		return this.load;
	}

	RecordingWatch watch() {
		return this.watch;
	}

	ClusterMetadataTemplate metadata() {
		return Objects.requireNonNull(this.metadata);
	}

	PublishingClient publisher() {
		return Objects.requireNonNull(this.publisher);
	}

	/** The client's listener, after it has received every published event. */
	ListeningClient listener() {
		ListeningClient present = Objects.requireNonNull(this.listener);
		List<ReceivedEvent> published = publisher().published();
		await("the client hears all").atMost(ClusterProcesses.LIMIT)
			.until(() -> present.received().contains(published.get(published.size() - 1)));
		return present;
	}

	/** The address of the leader after each kill. */
	List<String> leaders() {
		return this.leaders.stream().map(this.cluster::address).toList();
	}

	/**
	 * The output of each server since its first start, after it has received every event.
	 */
	List<String> logs() throws IOException {
		List<ReceivedEvent> published = publisher().published();
		List<String> logs = new ArrayList<>();
		for (int server = 0; server < SERVERS; server++) {
			this.cluster.awaitLogged(server, published.get(published.size() - 1).toLine());
			logs.add(this.cluster.log(server));
		}
		return logs;
	}

}
