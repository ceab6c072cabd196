package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import io.submarine.cluster.integration.processes.ListeningServerMain;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The leader is killed several times while clients write, read, publish, watch and
 * listen. All tests check the results of one run.
 */
class LeaderKilledTests {

	@RegisterExtension
	static final LeaderKills kills = new LeaderKills();

	@Test
	void noWriteIsLostOrDuplicatedAndNoReadIsStale() {
		kills.load().check(kills.metadata());
	}

	@Test
	void watchSeesEachChangeOnceAndInOrder() {
		kills.watch().awaitAllOf(kills.metadata());
	}

	@Test
	void clientReceivesEachEventOnceAndInOrder() {
		List<ReceivedEvent> received = kills.listener().received();
		ReceivedEvent.assertOnceAndInOrder(received);
		assertThat(received).containsAll(kills.publisher().published());
		Set<ReceivedEvent> unexpected = new LinkedHashSet<>(received);
		unexpected.removeAll(kills.publisher().published());
		assertThat(unexpected).allMatch((event) -> kills.publisher().unknown().contains(event.id()));
		assertThat(kills.listener().gaps()).isZero();
	}

	/**
	 * Each server also has one listener that never returns and one that always fails.
	 * Neither may affect the listener under test.
	 */
	@Test
	void listenerOnARestartedServerResumesFromItsSavedPositionWithoutMissingEvents() throws IOException {
		List<ReceivedEvent> all = kills.listener().received();
		for (String log : kills.logs()) {
			List<List<ReceivedEvent>> lives = ReceivedEvent.lives(log);
			lives.forEach(ReceivedEvent::assertOnceAndInOrder);
			assertThat(ReceivedEvent.all(lives)).isEqualTo(all);
			assertThat(ReceivedEvent.repeated(lives)).as("what comes again after a kill is what was not saved")
				.isLessThan(all.size() / 3);
			assertThat(log).doesNotContain(ListeningServerMain.GAP);
		}
	}

	@Test
	void listenersAreNotifiedOfEachNewLeader() throws IOException {
		for (String log : kills.logs()) {
			assertThat(kills.leaders()).hasSize(LeaderKills.KILLS)
				.allSatisfy((leader) -> assertThat(log).contains(ListeningServerMain.LEADER + leader));
		}
	}

}
