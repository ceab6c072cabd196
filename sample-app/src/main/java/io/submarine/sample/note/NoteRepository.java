package io.submarine.sample.note;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.cluster.metadata.MetadataList;
import io.submarine.cluster.metadata.ReadOptions;
import io.submarine.sample.web.NotFoundException;
import org.jspecify.annotations.Nullable;

/** Reads the entries of notes. */
final class NoteRepository {

	private static final Comparator<NoteSummary> BY_NAME = Comparator
		.comparing(NoteSummary::name, String.CASE_INSENSITIVE_ORDER)
		.thenComparing(NoteSummary::id);

	private final ClusterMetadataOperations metadata;

	NoteRepository(ClusterMetadataOperations metadata) {
		this.metadata = metadata;
	}

	NoteList list(ReadOptions... options) {
		MetadataList<NoteHead> heads = this.metadata.list(NoteKeys.HEADS, NoteHead.class, options);
		return new NoteList(heads.revision(),
				heads.entries().stream().map(NoteRepository::summary).sorted(BY_NAME).toList());
	}

	List<MetadataEntry<NoteHead>> heads(Predicate<NoteHead> which) {
		return whole(this.metadata.list(NoteKeys.HEADS, NoteHead.class)).entries()
			.stream()
			.filter((entry) -> which.test(entry.value()))
			.toList();
	}

	/**
	 * The head is read last. If it is not newer than the paragraphs, both have one
	 * revision. Otherwise the number or order of paragraphs has changed in between.
	 */
	StoredNote require(String id, ReadOptions... options) {
		return Attempts.make("reading note '%s'".formatted(id), () -> {
			MetadataList<StoredParagraph> stored = whole(
					this.metadata.list(NoteKeys.paragraphs(id), StoredParagraph.class, options));
			Map<String, MetadataEntry<StoredParagraph>> paragraphs = stored.entries()
				.stream()
				.collect(Collectors.toMap((entry) -> NoteKeys.lastSegment(entry.key()), (entry) -> entry));
			long revision = stored.revision();
			MetadataEntry<NoteHead> head = requireHead(id, ReadOptions.notBefore(revision));
			return (head.modRevision() <= revision) ? Optional.of(new StoredNote(id, head, paragraphs))
					: Optional.empty();
		});
	}

	MetadataEntry<NoteHead> requireHead(String id, ReadOptions... options) {
		return findHead(id, options).orElseThrow(() -> new NotFoundException("There is no note '%s'".formatted(id)));
	}

	Optional<MetadataEntry<NoteHead>> findHead(String id, ReadOptions... options) {
		return this.metadata.getEntry(NoteKeys.head(id), NoteHead.class, options);
	}

	/**
	 * The first entries may be outdated by then. In that case, another change follows,
	 * with its own event.
	 */
	NotePart requirePart(String noteId, @Nullable String paragraphId, ReadOptions... options) {
		MetadataEntry<NoteHead> head = requireHead(noteId, options);
		Optional<MetadataEntry<StoredParagraph>> paragraph = (paragraphId != null)
				? this.metadata.getEntry(NoteKeys.paragraph(noteId, paragraphId), StoredParagraph.class, options)
				: Optional.empty();
		long revision = Math.max(head.modRevision(), paragraph.map(MetadataEntry::modRevision).orElse(0L));
		return new NotePart(noteId, head.value().name(), head.value().trashed(), revision, true,
				head.value().paragraphs(),
				paragraph.map((entry) -> StoredParagraph.toParagraph(NoteKeys.lastSegment(entry.key()), entry))
					.stream()
					.toList());
	}

	Optional<MetadataEntry<StoredParagraph>> findParagraph(String noteId, String paragraphId) {
		return this.metadata.getEntry(NoteKeys.paragraph(noteId, paragraphId), StoredParagraph.class);
	}

	MetadataEntry<StoredParagraph> requireParagraph(String noteId, String paragraphId) {
		return findParagraph(noteId, paragraphId).orElseThrow(() -> noParagraph(noteId, paragraphId));
	}

	static NotFoundException noParagraph(String noteId, String paragraphId) {
		return new NotFoundException("Note '%s' has no paragraph '%s'".formatted(noteId, paragraphId));
	}

	private static NoteSummary summary(MetadataEntry<NoteHead> entry) {
		NoteHead head = entry.value();
		return new NoteSummary(NoteKeys.lastSegment(entry.key()), head.name(), head.trashed(), entry.modRevision());
	}

	/** A change that is computed from a part of the entries would lose the others. */
	private static <T> MetadataList<T> whole(MetadataList<T> found) {
		if (!found.unreadable().isEmpty()) {
			throw found.unreadable().values().iterator().next();
		}
		return found;
	}

}
