package io.submarine.cluster.internal.event;

import java.nio.file.Path;

import io.submarine.cluster.internal.client.feed.FeedCursor;
import io.submarine.cluster.testing.SimulatedDisk;
import io.submarine.cluster.testing.SimulatedDisk.Restart;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A listener whose saved position has vanished starts at the end of the change feed, and
 * misses events without reporting a gap.
 */
class ListenerPositionPowerFailureTests {

	@Test
	void savedPositionSurvivesInANewDirectory(@TempDir Path temporary) throws Exception {
		SimulatedDisk disk = SimulatedDisk.in(temporary);
		ListenerPosition position = new ListenerPosition("a", disk.root().resolve("data/listeners"), null);
		Restart restart = (root) -> {
			FeedCursor saved = ListenerPosition.read(root.resolve("data/listeners/a.cursor"));
			return (saved != null) ? "revision " + saved.nextRevision() : "no position";
		};
		disk.verifyPowerFailures(() -> position.restart(FeedCursor.from(7)), restart, "no position", "revision 7");
		disk.verifyPowerFailures(() -> position.restart(FeedCursor.from(8)), restart, "revision 7", "revision 8");
	}

}
