package io.submarine.sample.note;

import io.submarine.cluster.metadata.MetadataEntry;
import org.jspecify.annotations.Nullable;

/**
 * The value of a paragraph's entry in the key-value store.
 *
 * @param text the paragraph text
 * @param status the status of the most recent run
 * @param result the output of the most recent run
 * @param textRevision the revision at which the text was last changed, or 0 if that is
 * the entry's own modification revision. It is tracked separately so that an edit
 * conflicts only with other edits, and not with a run that updates the status or output
 */
record StoredParagraph(String text, ParagraphStatus status, @Nullable String result, long textRevision) {

	static long textRevision(MetadataEntry<StoredParagraph> entry) {
		long stored = entry.value().textRevision();
		return (stored != 0) ? stored : entry.modRevision();
	}

	static StoredParagraph withText(MetadataEntry<StoredParagraph> entry, String newText) {
		StoredParagraph stored = entry.value();
		return new StoredParagraph(newText, stored.status(), stored.result(), 0);
	}

	static StoredParagraph withResult(MetadataEntry<StoredParagraph> entry, ParagraphStatus newStatus,
			@Nullable String newResult) {
		return new StoredParagraph(entry.value().text(), newStatus, newResult, textRevision(entry));
	}

	static Paragraph toParagraph(String id, MetadataEntry<StoredParagraph> entry) {
		StoredParagraph stored = entry.value();
		return new Paragraph(id, stored.text(), stored.status(), stored.result(), textRevision(entry));
	}

}
