package io.submarine.sample;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.sample.note.NoteDraft;
import io.submarine.sample.note.NoteSummary;
import io.submarine.sample.note.Notes;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class TrashTests {

	@Test
	void notesAreDeletedThirtyDaysAfterTheyWereTrashed() {
		try (SampleServer server = SampleServer.start("sample.trash.check-interval=50ms")) {
			Notes notes = server.notes();
			Map<String, String> ids = new HashMap<>();
			Stream.of("old", "recent", "restored")
				.forEach((name) -> ids.put(name, notes.create(new NoteDraft(name, null, null)).noteId()));
			ids.values().forEach(notes::moveToTrash);
			notes.restore(ids.get("restored"));
			age(server, ids.get("restored"), 31);
			age(server, ids.get("recent"), 29);
			age(server, ids.get("old"), 31);
			await().atMost(Duration.ofSeconds(30))
				.untilAsserted(() -> assertThat(notes.list().notes()).extracting(NoteSummary::name)
					.containsExactly("recent", "restored"));
			assertThat(SampleServer.json(server.get("/actuator/cluster/submarine-server/jobs"))
				.at("/jobs/0/name")
				.asString()).endsWith("/trashCleaner.deleteOldNotes");
		}
	}

	private static void age(SampleServer server, String noteId, int days) {
		server.context()
			.getBean(ClusterMetadataOperations.class)
			.update("notes/heads/" + noteId, ObjectNode.class,
					(head) -> head.hasNonNull("trashedAt") ? head.put("trashedAt",
							Instant.parse(head.get("trashedAt").asString()).minus(Duration.ofDays(days)).toString())
							: head);
	}

}
