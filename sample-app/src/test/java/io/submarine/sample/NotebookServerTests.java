package io.submarine.sample;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

import org.springframework.web.socket.CloseStatus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Tests the {@code /ws} WebSocket endpoint. */
@ExtendWith(SharedSampleServer.class)
class NotebookServerTests {

	private final SampleServer server;

	private final String folder = "ws" + UUID.randomUUID();

	NotebookServerTests(SampleServer server) {
		this.server = server;
	}

	@Test
	void noteChangeIsAcknowledgedToTheSenderAndBroadcastToAllClients() {
		try (NotebookClient sender = NotebookClient.connect(this.server);
				NotebookClient other = NotebookClient.connect(this.server)) {
			JsonNode answer = create(sender, "a");
			assertThat(answer.propertyNames()).containsExactly("noteId", "revision", "note");
			assertThat(answer.get("note").get("name").asString()).isEqualTo(this.folder + "/a");
			String id = answer.get("noteId").asString();
			assertThat(other.change("NEW_NOTE", id)).isEqualTo(answer).isEqualTo(sender.change("NEW_NOTE", id));
			assertThat(other.ask("GET_NOTE", note(id)).get("note")).isEqualTo(answer.get("note"));
			assertThat(
					other.ask("LIST_NOTES", "{}").get("notes").valueStream().map((each) -> each.get("id").asString()))
				.contains(id);
			sender.ask("DEL_NOTE", note(id));
			JsonNode deleted = other.change("DEL_NOTE", id);
			assertThat(deleted.get("note").isNull()).isTrue();
			assertThat(other.refused("GET_NOTE", note(id)).get("outcome").asString()).isEqualTo("NOT_APPLIED");
		}
	}

	@Test
	void paragraphChangeMessageOmitsUnchangedParagraphs() {
		try (NotebookClient browser = NotebookClient.connect(this.server)) {
			JsonNode note = create(browser, "a").get("note");
			String id = note.get("id").asString();
			browser.change("NEW_NOTE", id);
			String first = note.get("paragraphs").get(0).get("id").asString();
			browser.ask("INSERT_PARAGRAPH",
					"{\"noteId\":\"%s\",\"paragraphId\":\"second\",\"index\":1,\"text\":\"1 + 1\"}".formatted(id));
			JsonNode changed = browser.change("INSERT_PARAGRAPH", id).get("note");
			assertThat(changed.get("partial").asBoolean()).isTrue();
			assertThat(changed.get("order").valueStream().map(JsonNode::asString)).containsExactly(first, "second");
			assertThat(changed.get("paragraphs").size()).isOne();
			assertThat(changed.get("paragraphs").get(0).get("text").asString()).isEqualTo("1 + 1");
			browser.ask("PARAGRAPH_REMOVE", "{\"noteId\":\"%s\",\"paragraphId\":\"second\"}".formatted(id));
			JsonNode removed = browser.change("PARAGRAPH_REMOVE", id).get("note");
			assertThat(removed.get("order").size()).isOne();
			assertThat(removed.get("paragraphs").isEmpty()).isTrue();
		}
	}

	@Test
	void conflictingEditIsRejectedWithBothVersionsOfTheText() {
		try (NotebookClient one = NotebookClient.connect(this.server);
				NotebookClient other = NotebookClient.connect(this.server)) {
			JsonNode note = create(one, "a").get("note");
			long seen = note.get("revision").asLong();
			one.ask("COMMIT_PARAGRAPH", edit(note, "theirs", seen));
			JsonNode refused = other.refused("COMMIT_PARAGRAPH", edit(note, "yours", seen));
			assertThat(refused.get("outcome").asString()).isEqualTo("NOT_APPLIED");
			assertThat(refused.get("theirs").asString()).isEqualTo("theirs");
			assertThat(refused.get("yours").asString()).isEqualTo("yours");
			other.ask("COMMIT_PARAGRAPH", edit(note, "both", refused.get("revision").asLong()));
			other.refused("COMMIT_PARAGRAPH", edit(note, "blind", seen).replaceFirst(",\"revision\":\\d+", ""));
			assertThat(other.ask("GET_NOTE", note(note.get("id").asString())).at("/note/paragraphs/0/text").asString())
				.isEqualTo("both");
		}
	}

	@Test
	void renameThatReplacesAnOutdatedNameIsRejectedWithBothNames() {
		try (NotebookClient browser = NotebookClient.connect(this.server)) {
			String rename = "{\"noteId\":\"%s\",\"previous\":\"%s/a\",\"name\":\"%2$s/NEW\"}"
				.formatted(create(browser, "a").get("noteId").asString(), this.folder);
			browser.ask("RENAME_NOTE", rename.replace("NEW", "b"));
			browser.ask("RENAME_NOTE", rename.replace("NEW", "b"));
			JsonNode refused = browser.refused("RENAME_NOTE", rename.replace("NEW", "c"));
			assertThat(refused.get("theirs").asString()).isEqualTo(this.folder + "/b");
			assertThat(refused.get("yours").asString()).isEqualTo(this.folder + "/c");
		}
	}

	@Test
	void importFarBeyondTheLimitsIsRefusedWithItsMessageId() {
		try (NotebookClient browser = NotebookClient.connect(this.server)) {
			String note = "{\"note\":{\"name\":\"n\",\"paragraphs\":[" + "{},".repeat(500_000) + "{}]}}";
			assertThat(browser.refused("IMPORT_NOTE", note).get("message").asString()).contains("limit of 100000");
		}
	}

	@Test
	void retriedCreateRequestWithTheSameIdReturnsTheSameNote() {
		try (NotebookClient browser = NotebookClient.connect(this.server)) {
			String data = "{\"newId\":\"%s\",\"name\":\"%s\"}".formatted(this.folder, this.folder);
			JsonNode first = browser.ask("NEW_NOTE", data);
			assertThat(first.get("noteId").asString()).isEqualTo(this.folder);
			assertThat(browser.ask("NEW_NOTE", data).get("note")).isEqualTo(first.get("note"));
		}
	}

	@Test
	void folderOperationWaitsWhileTheFoldersLockIsHeld() {
		try (NotebookClient browser = NotebookClient.connect(this.server)) {
			create(browser, "a");
			CompletableFuture<JsonNode> trashed;
			try (ClusterLock other = this.server.context().getBean(ClusterLocks.class).acquire("folders")) {
				trashed = CompletableFuture.supplyAsync(
						() -> browser.ask("MOVE_FOLDER_TO_TRASH", "{\"folder\":\"%s\"}".formatted(this.folder)),
						Thread.ofPlatform()::start);
				await().during(Duration.ofMillis(300)).until(() -> other.isHeld() && !trashed.isDone());
			}
			assertThat(trashed.join().get("notes").asInt()).isOne();
		}
	}

	@Test
	void statusAndLocalReadsDoNotWaitForABlockedRequest() {
		try (NotebookClient browser = NotebookClient.connect(this.server)) {
			String id = create(browser, "a").get("noteId").asString();
			try (ClusterLock _ = this.server.context().getBean(ClusterLocks.class).acquire("folders")) {
				browser.sendText("{\"op\":\"MOVE_FOLDER_TO_TRASH\",\"data\":{\"folder\":\"%s\"},\"msgId\":\"blocked\"}"
					.formatted(this.folder));
				browser.ask("GET_CLUSTER", "{}");
				browser.ask("LIST_NOTES", "{\"consistency\":\"LOCAL\"}");
				JsonNode read = browser.ask("GET_NOTE", "{\"noteId\":\"%s\",\"consistency\":\"LOCAL\"}".formatted(id));
				assertThat(read.at("/note/trashed").asBoolean()).isFalse();
			}
			assertThat(browser.answer().at("/data/notes").asInt()).isOne();
		}
	}

	@Test
	void newParagraphsKeepTheOrderOfThePageInWhicheverOrderTheyArrive() {
		try (NotebookClient browser = NotebookClient.connect(this.server)) {
			JsonNode note = create(browser, "a").get("note");
			String last = note.at("/paragraphs/0/id").asString();
			String insert = "{\"noteId\":\"%s\",\"paragraphId\":\"%%s\",\"after\":[%%s]}"
				.formatted(note.get("id").asString());
			browser.ask("INSERT_PARAGRAPH", insert.formatted("c", "\"a\",\"b\""));
			browser.ask("INSERT_PARAGRAPH", insert.formatted("a", ""));
			JsonNode order = browser.ask("INSERT_PARAGRAPH", insert.formatted("b", "\"a\"")).at("/note/order");
			assertThat(order.valueStream().map(JsonNode::asString)).containsExactly("a", "b", "c", last);
		}
	}

	@Test
	void pageFailsOverToAServerThatStartedAfterItsOwnServerHadLeft() {
		String[] database = { "submarine.server.addr=database:pages",
				"spring.datasource.url=jdbc:h2:mem:pages;DB_CLOSE_DELAY=-1" };
		String origin;
		try (SampleServer first = SampleServer.start(database); NotebookClient page = NotebookClient.connect(first)) {
			origin = "http://" + first.uri("").getAuthority();
			await().atMost(Duration.ofMinutes(1)).until(() -> {
				page.ask("GET_CLUSTER", "{}");
				return first.get("/api/metadata?prefix=pages/").body().contains(origin);
			});
		}
		try (SampleServer second = SampleServer.start(database);
				NotebookClient page = NotebookClient.connect(second, origin)) {
			assertThat(create(page, "a").at("/note/name").asString()).isEqualTo(this.folder + "/a");
			assertThat(second.get("/api/notes", "Origin", "http://127.0.0.1:1").statusCode()).isEqualTo(403);
		}
	}

	@Test
	void folderAndTrashOperationsAreBroadcastAsChangesToIndividualNotes() {
		try (NotebookClient browser = NotebookClient.connect(this.server)) {
			String id = create(browser, "a").get("noteId").asString();
			String folderData = "{\"folder\":\"%s\",\"name\":\"%s-2\"}".formatted(this.folder, this.folder);
			assertThat(browser.ask("FOLDER_RENAME", folderData).get("notes").asInt()).isOne();
			browser.change("NEW_NOTE", id);
			assertThat(browser.change("FOLDER_RENAME", id).at("/note/name").asString()).isEqualTo(this.folder + "-2/a");
			folderData = "{\"folder\":\"%s-2\"}".formatted(this.folder);
			browser.ask("MOVE_FOLDER_TO_TRASH", folderData);
			assertThat(browser.change("MOVE_FOLDER_TO_TRASH", id).at("/note/trashed").asBoolean()).isTrue();
			browser.ask("RESTORE_FOLDER", folderData);
			assertThat(browser.change("RESTORE_FOLDER", id).at("/note/trashed").asBoolean()).isFalse();
			browser.ask("REMOVE_NOTE_TO_TRASH", note(id));
			assertThat(browser.change("REMOVE_NOTE_TO_TRASH", id).at("/note/trashed").asBoolean()).isTrue();
			browser.ask("REMOVE_FOLDER", folderData);
			JsonNode removed = browser.change("REMOVE_FOLDER", id);
			assertThat(removed.get("note").isNull()).isTrue();
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "hello", "[]", "null", "7", "{}", "{\"op\":7}", "{\"op\":\"FROB\"}",
			"{\"op\":\"NEW_NOTE\"}", "{\"op\":\"NEW_NOTE\",\"data\":[]}", "{\"op\":\"NEW_NOTE\",\"data\":null}",
			"{\"op\":\"GET_NOTE\",\"data\":{\"noteId\":\"../x\"}}", "{\"op\":\"NEW_NOTE\",\"data\":{\"name\":{}}}" })
	void malformedMessageReturnsAnErrorWithoutClosingTheConnection(String message) {
		try (NotebookClient browser = NotebookClient.connect(this.server)) {
			browser.sendText(message);
			JsonNode answer = browser.answer();
			assertThat(answer.get("op").asString()).isEqualTo("ERROR");
			assertThat(answer.at("/data/message").asString()).isNotBlank();
			assertThat(answer.at("/data/outcome").asString()).isEqualTo("NOT_APPLIED");
			browser.ask("GET_CLUSTER", "{}");
		}
	}

	@Test
	void oversizedOrBinaryMessageReturnsAnErrorWithoutClosingTheConnection() {
		try (NotebookClient browser = NotebookClient.connect(this.server)) {
			browser.sendText("x".repeat(5_000_000));
			assertThat(browser.answer().at("/data/message").asString()).contains("too long", "4194304");
			browser.sendBinary(new byte[] { 1 });
			assertThat(browser.answer().at("/data/message").asString()).contains("Binary WebSocket messages");
			assertThat(browser.ask("GET_CLUSTER", "{}").get("status").asString()).isEqualTo("AVAILABLE");
		}
	}

	@Test
	void clientThatStopsReadingIsDisconnectedWithoutBlockingOtherClients() throws IOException {
		String text = "{\"text\":\"%s\"}".formatted("x".repeat(60_000));
		String paragraphs = String.join(",", Collections.nCopies(16, text));
		try (StalledNotebookClient slow = new StalledNotebookClient(this.server);
				NotebookClient other = NotebookClient.connect(this.server)) {
			String id = other
				.ask("IMPORT_NOTE",
						"{\"note\":{\"name\":\"%s\",\"paragraphs\":[%s]}}".formatted(this.folder, paragraphs))
				.get("noteId")
				.asString();
			other.change("IMPORT_NOTE", id);
			for (int i = 0; i < 30; i++) {
				other.ask("RENAME_NOTE", "{\"noteId\":\"%s\",\"name\":\"%s-%s\"}".formatted(id, this.folder, i));
				// Wait for each broadcast. A change sent after the note is deleted would
				// be too small to fill the slow client's buffer.
				other.change("RENAME_NOTE", id);
			}
			other.ask("DEL_NOTE", note(id));
			// On a slow machine, Tomcat's send timeout closes the connection first.
			// Tomcat then sends GOING_AWAY if the socket has room for it.
			assertThat(slow.readUntilClosed()).isIn(CloseStatus.SESSION_NOT_RELIABLE.getCode(),
					CloseStatus.GOING_AWAY.getCode(), CloseStatus.NO_CLOSE_FRAME.getCode());
			other.ask("GET_CLUSTER", "{}");
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "http://evil.example", "http://127.0.0.1:1", "null", "https://127.0.0.1.evil.example" })
	void crossOriginWebSocketHandshakeIsRejected(String origin) {
		assertThatExceptionOfType(CompletionException.class)
			.isThrownBy(() -> NotebookClient.connect(this.server, origin))
			.havingCause()
			.isInstanceOf(java.net.http.WebSocketHandshakeException.class);
	}

	private JsonNode create(NotebookClient browser, String name) {
		return browser.ask("NEW_NOTE", "{\"name\":\"%s/%s\"}".formatted(this.folder, name));
	}

	private static String note(String id) {
		return "{\"noteId\":\"%s\"}".formatted(id);
	}

	private static String edit(JsonNode note, String text, long revision) {
		return "{\"noteId\":\"%s\",\"paragraphId\":\"%s\",\"text\":\"%s\",\"revision\":%s}"
			.formatted(note.get("id").asString(), note.get("paragraphs").get(0).get("id").asString(), text, revision);
	}

}
