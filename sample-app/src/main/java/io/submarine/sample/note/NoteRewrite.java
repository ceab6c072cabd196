package io.submarine.sample.note;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.sample.note.NoteDraft.ParagraphDraft;
import io.submarine.sample.web.BadRequestException;
import org.jspecify.annotations.Nullable;

/**
 * The writes that are needed to replace a note's paragraphs with those of a
 * {@link NoteDraft}.
 *
 * @param order the paragraph IDs in their new order
 * @param puts the paragraphs that are new or whose text has changed, keyed by ID
 * @param deletes the IDs of the paragraphs to remove
 */
record NoteRewrite(List<String> order, Map<String, StoredParagraph> puts, Set<String> deletes) {

	static NoteRewrite of(@Nullable StoredNote present, List<ParagraphDraft> drafts) {
		NoteWrites.checkCount(drafts);
		Map<String, MetadataEntry<StoredParagraph>> stored = (present != null) ? present.paragraphs() : Map.of();
		List<String> order = new ArrayList<>();
		Map<String, StoredParagraph> puts = new LinkedHashMap<>();
		for (ParagraphDraft draft : drafts) {
			String id = (present != null && draft.id() != null) ? NoteKeys.checkId(draft.id()) : NoteKeys.newId();
			if (order.contains(id)) {
				throw new BadRequestException("The paragraph ID '%s' appears more than once in the note".formatted(id),
						null);
			}
			order.add(id);
			MetadataEntry<StoredParagraph> entry = stored.get(id);
			if (entry == null) {
				puts.put(id, draft.create());
			}
			else if (draft.text() != null && !draft.text().equals(entry.value().text())) {
				puts.put(id, StoredParagraph.withText(entry, draft.text()));
			}
		}
		Set<String> deletes = new TreeSet<>(stored.keySet());
		order.forEach(deletes::remove);
		return new NoteRewrite(order, puts, deletes);
	}

	Transaction addTo(Transaction transaction, String noteId) {
		Transaction longer = transaction;
		for (Map.Entry<String, StoredParagraph> put : this.puts.entrySet()) {
			longer = longer.thenPut(NoteKeys.paragraph(noteId, put.getKey()), put.getValue());
		}
		for (String id : this.deletes) {
			longer = longer.thenDelete(NoteKeys.paragraph(noteId, id));
		}
		return longer;
	}

}
