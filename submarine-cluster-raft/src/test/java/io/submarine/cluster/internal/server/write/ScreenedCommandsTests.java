package io.submarine.cluster.internal.server.write;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.entity.Task;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.server.raft.Proposal;
import io.submarine.cluster.internal.server.replicated.TestClient;
import io.submarine.cluster.internal.support.concurrent.CountingLoop;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the order of commands while one of them waits for its {@link Screen}. */
class ScreenedCommandsTests implements Screen {

	private final SimulatedScheduler time = new SimulatedScheduler();

	private final List<Task> log = new ArrayList<>();

	private final List<Consumer<List<Command>>> checks = new ArrayList<>();

	private final List<String> outcomes = new ArrayList<>();

	private final GroupCommit commits = new GroupCommit(GroupCommit.Limits.DEFAULT, new CountingLoop(this.time),
			new TestHost(this.log::add, () -> {
			}));

	@BeforeEach
	void leadDistantFollowers() {
		this.commits.startLeading(3);
		this.commits.setRoundTrip(Duration.ofMillis(4).toNanos());
	}

	@Test
	void checkWaitsForEarlierLogEntriesAndDelaysLaterCommands() {
		submit("earlier");
		submit("wanted");
		submit("later");
		assertThat(this.checks).isEmpty();
		apply(0);
		submit("latest");
		assertThat(this.log).hasSize(1);
		this.checks.getFirst().accept(List.of(TestClient.put("replacement", "")));
		assertThat(apply(1)).containsExactly("replacement", "later", "latest");
		assertThat(this.outcomes).containsExactly("earlier", "wanted", "later", "latest");
		assertThat(this.commits.stats().bytes()).isZero();
	}

	@Test
	void resultOfACheckIsDiscardedAfterALossOfLeadership() {
		submit("wanted");
		this.commits.stopLeading();
		this.commits.startLeading(4);
		submit("later");
		this.checks.getFirst().accept(List.of(TestClient.put("replacement", "")));
		assertThat(apply(0)).containsExactly("later");
		assertThat(this.outcomes).containsExactly("wanted NO_QUORUM", "later");
	}

	@Override
	public boolean wants(Command command, long bytesAhead) {
		return command.getPut().getKey().equals("wanted");
	}

	@Override
	public void check(List<Command> commands, Consumer<List<Command>> done) {
		this.checks.add(done);
	}

	private void submit(String key) {
		this.commits.submit(new PendingCommand(TestClient.put(key, "value"), 0, 0,
				this.time.nanoTime() + Duration.ofMinutes(1).toNanos(), (reply) -> this.outcomes.add(key),
				(refusal) -> this.outcomes.add(key + " " + refusal.getCode()), this), null);
		this.time.advance(Duration.ofMillis(10));
	}

	private List<String> apply(int index) {
		GroupCommit.LogEntry entry = ((Proposal) this.log.get(index).getDone()).entry();
		List<Command> commands = entry.content().getCommandsList();
		entry.applied(commands.stream().map((command) -> Reply.getDefaultInstance()).toList());
		return commands.stream().map((command) -> command.getPut().getKey()).toList();
	}

}
