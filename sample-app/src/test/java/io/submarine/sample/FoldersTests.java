package io.submarine.sample;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.submarine.sample.note.Folders;
import io.submarine.sample.note.Note;
import io.submarine.sample.note.NoteDraft;
import io.submarine.sample.note.NoteDraft.ParagraphDraft;
import io.submarine.sample.note.NoteSummary;
import io.submarine.sample.note.Notes;
import io.submarine.sample.note.Selection;
import io.submarine.sample.web.BadRequestException;
import io.submarine.sample.web.ConflictException;
import io.submarine.sample.web.NotFoundException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests operations that affect all notes in a folder or in the trash. */
@ExtendWith(SharedSampleServer.class)
class FoldersTests {

	private final Notes notes;

	private final Folders folders;

	private final String root = "f" + UUID.randomUUID();

	FoldersTests(SampleServer server) {
		this.notes = server.notes();
		this.folders = this.notes.folders();
	}

	@Test
	void renamingAFolderAlsoMovesItsNotesAndSubfolders() {
		create("/a", "/sub/b", "-other/c");
		assertThat(this.folders.rename(this.root, this.root + "2/new", Selection.ALL, true)).isEqualTo(2);
		assertThat(names(false)).containsExactlyInAnyOrder("-other/c", "2/new/a", "2/new/sub/b");
		assertThatExceptionOfType(NotFoundException.class)
			.isThrownBy(() -> this.folders.rename(this.root, "anything", Selection.ALL, true));
		assertThatExceptionOfType(BadRequestException.class)
			.isThrownBy(() -> this.folders.rename(this.root + "2", "a//b", Selection.ALL, true));
	}

	@Test
	void renamingAFolderSkipsNotesThatAreAlreadyInTheTargetFolder() {
		create("/a", "/new/b");
		assertThat(this.folders.rename(this.root, this.root + "/new", Selection.ALL, true)).isEqualTo(1);
		assertThat(names(false)).containsExactlyInAnyOrder("/new/a", "/new/b");
		assertThat(this.folders.rename(this.root + "/new", this.root, Selection.ALL, true)).isEqualTo(2);
		assertThat(names(false)).containsExactlyInAnyOrder("/a", "/b");
	}

	@Test
	void renamingAFolderMergesOnlyOnRequestAndAffectsOnlyTheSelectedNotes() {
		create("/from/seen", "/from/added", "/to/other", "/old/trashed", "/up/only/child");
		this.notes.moveToTrash(find("/old/trashed").id());
		Selection seen = new Selection(Set.of(find("/from/seen").id()), null);
		assertThatExceptionOfType(ConflictException.class)
			.isThrownBy(() -> this.folders.rename(this.root + "/from", this.root + " / to", seen, false))
			.withMessageContaining("/to' already exists");
		assertThat(this.folders.rename(this.root + "/from", this.root + "/to", seen, true)).isOne();
		assertThat(this.folders.rename(this.root + "/to", this.root + "/old", Selection.ALL, false)).isEqualTo(2);
		assertThat(this.folders.rename(this.root + "/up/only", this.root + "/up", Selection.ALL, false)).isOne();
		assertThat(names(false)).containsExactlyInAnyOrder("/from/added", "/old/seen", "/old/other", "/up/child");
	}

	@Test
	void trashedFolderCanBeRestoredOrDeleted() {
		create("/a", "/sub/b");
		assertThat(this.folders.moveToTrash(this.root, Selection.ALL)).isEqualTo(2);
		assertThat(names(true)).containsExactlyInAnyOrder("/a", "/sub/b");
		assertThat(this.folders.restore(this.root + "/sub", Selection.ALL)).isEqualTo(1);
		assertThat(names(true)).containsExactly("/a");
		assertThat(this.folders.delete(this.root, Selection.ALL)).isEqualTo(1);
		assertThat(names(true)).isEmpty();
		assertThat(names(false)).containsExactly("/sub/b");
	}

	@Test
	void emptyingTheTrashDeletesOnlyTrashedNotes() {
		create("/kept", "/gone");
		String gone = find("/gone").id();
		this.notes.moveToTrash(gone);
		assertThat(this.folders.emptyTrash(Selection.ALL)).isPositive();
		assertThat(names(true)).isEmpty();
		assertThat(names(false)).containsExactly("/kept");
		assertThatExceptionOfType(NotFoundException.class).isThrownBy(() -> this.notes.restore(gone));
	}

	@Test
	void operationsAffectOnlyTheSelectedNotes() {
		create("/a", "/b", "/c");
		assertThat(this.folders.moveToTrash(this.root, select("/a", "/b"))).isEqualTo(2);
		assertThat(this.folders.emptyTrash(select("/a"))).isOne();
		assertThat(names(true)).containsExactly("/b");
		assertThat(names(false)).containsExactly("/c");
	}

	@Test
	void nothingIsDeletedIfASelectedNoteWasEditedOrRestored() {
		create("/a", "/b");
		this.folders.moveToTrash(this.root, Selection.ALL);
		Selection beforeEdit = select("/a", "/b");
		Note edited = this.notes.get(find("/b").id());
		this.notes.paragraphs().edit(edited.id(), edited.paragraphs().get(0).id(), "new", edited.revision());
		assertThatExceptionOfType(ConflictException.class).isThrownBy(() -> this.folders.emptyTrash(beforeEdit));
		Selection beforeRestore = select("/a", "/b");
		this.notes.restore(edited.id());
		assertThatExceptionOfType(ConflictException.class)
			.isThrownBy(() -> this.folders.delete(this.root, beforeRestore));
		assertThat(all()).hasSize(2);
	}

	@Test
	void noteWithTheLongestNameCanBeCopied() {
		String name = "/" + "n".repeat(199 - this.root.length());
		create(name);
		this.notes.create(this.notes.copyOf(find(name).id(), null));
		assertThat(names(false)).containsExactlyInAnyOrder(name, name.substring(0, name.length() - 7) + " (copy)");
	}

	@Test
	void copiedNoteContainsAllParagraphsAndGetsANewName() {
		create("/a");
		NoteSummary source = find("/a");
		this.notes.paragraphs().insert(source.id(), "p", (_) -> 0, "text");
		this.notes.create(this.notes.copyOf(source.id(), null));
		this.notes.create(this.notes.copyOf(source.id(), this.root + "/b"));
		assertThat(names(false)).containsExactlyInAnyOrder("/a", "/a (copy)", "/b");
		assertThat(this.notes.get(find("/b").id()).paragraphs()).extracting((paragraph) -> paragraph.text())
			.containsExactly("text", "");
	}

	@Test
	void folderWithTooManyNotesForOneTransactionCanBeRenamedTrashedAndDeleted() {
		for (int i = 0; i < 129; i++) {
			create("/" + i);
		}
		assertThat(this.folders.rename(this.root, this.root + "/new", Selection.ALL, true)).isEqualTo(129);
		assertThat(names(false)).hasSize(129)
			.allMatch((name) -> name.startsWith("/new/") && !name.startsWith("/new/new"));
		assertThat(this.folders.moveToTrash(this.root, Selection.ALL)).isEqualTo(129);
		assertThat(this.folders.restore(this.root, Selection.ALL)).isEqualTo(129);
		assertThat(this.folders.moveToTrash(this.root, Selection.ALL)).isEqualTo(129);
		assertThat(this.folders.delete(this.root, Selection.ALL)).isEqualTo(129);
		assertThat(names(true)).isEmpty();
	}

	@Test
	void folderRenameChangesNothingIfAnyNoteNameWouldBeTooLong() {
		create("/a", "/" + "b".repeat(100));
		assertThatExceptionOfType(BadRequestException.class)
			.isThrownBy(() -> this.folders.rename(this.root, "c".repeat(120), Selection.ALL, true));
		assertThat(names(false)).hasSize(2);
	}

	@Test
	void noteWithTheMaximumNumberOfParagraphsCanBeReplacedAndDeleted() {
		create("/full");
		String id = find("/full").id();
		for (String text : List.of("first", "second")) {
			List<ParagraphDraft> paragraphs = Collections.nCopies(100, new ParagraphDraft(null, text, null, null));
			this.notes.replace(id, new NoteDraft(null, null, paragraphs), null);
		}
		Note full = this.notes.get(id);
		assertThat(full.paragraphs()).hasSize(100).allMatch((paragraph) -> paragraph.text().equals("second"));
		this.notes.delete(id, (revision) -> revision == full.revision());
		assertThat(names(false)).isEmpty();
	}

	private void create(String... names) {
		for (String name : names) {
			this.notes.create(new NoteDraft(this.root + name, null, null));
		}
	}

	private Selection select(String... names) {
		return new Selection(Stream.of(names).map((name) -> find(name).id()).collect(Collectors.toSet()),
				this.notes.list().revision());
	}

	private NoteSummary find(String name) {
		return all().stream().filter((note) -> note.name().equals(this.root + name)).findFirst().orElseThrow();
	}

	private List<String> names(boolean trashed) {
		return all().stream()
			.filter((note) -> note.trashed() == trashed)
			.map((note) -> note.name().substring(this.root.length()))
			.toList();
	}

	private List<NoteSummary> all() {
		return this.notes.list().notes().stream().filter((note) -> note.name().startsWith(this.root)).toList();
	}

}
