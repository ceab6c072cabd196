package io.submarine.sample.note;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.cluster.metadata.MetadataList;
import io.submarine.cluster.metadata.ReadOptions;
import io.submarine.sample.web.NotFoundException;
import org.jspecify.annotations.Nullable;

import org.springframework.util.ObjectUtils;

/**
 * Reads notes and paragraphs from the key-value store.
 */
final class NoteRepository {

	private static final Comparator<NoteSummary> BY_NAME = Comparator
		.comparing(NoteSummary::name, String.CASE_INSENSITIVE_ORDER)
		.thenComparing(NoteSummary::id);

	private final ClusterMetadataOperations metadata;

	NoteRepository(ClusterMetadataOperations metadata) {
		this.metadata = metadata;
	}

	NoteList list(ReadOptions... options) {
		// One damaged note must not hide all the others.
		MetadataList<NoteHead> heads = this.metadata.list(NoteKeys.HEADS, NoteHead.class,
				ObjectUtils.addObjectToArray(options, ReadOptions.skipUnreadable()));
		// It is still listed, because it would otherwise appear to have been deleted.
		Stream<NoteSummary> damaged = heads.unreadable()
			.keySet()
			.stream()
			.map(NoteKeys::lastSegment)
			.map((id) -> new NoteSummary(id, "Unreadable note " + id, false, heads.revision()));
		return new NoteList(heads.revision(),
				Stream.concat(heads.entries().stream().map(NoteRepository::summary), damaged).sorted(BY_NAME).toList());
	}

	List<MetadataEntry<NoteHead>> heads(Predicate<NoteHead> which) {
		return this.metadata.list(NoteKeys.HEADS, NoteHead.class)
			.entries()
			.stream()
			.filter((entry) -> which.test(entry.value()))
			.toList();
	}

	/**
	 * Reads a note's head and paragraphs as a consistent snapshot. The paragraphs are
	 * read first and the head second. If the head has not been modified since the
	 * revision at which the paragraphs were read, both reads describe the same state.
	 * Otherwise paragraphs may have been added, removed or reordered between the reads,
	 * and both are retried.
	 */
	StoredNote require(String id, ReadOptions... options) {
		return Attempts.retry("reading note '%s'".formatted(id), () -> {
			MetadataList<StoredParagraph> stored = this.metadata.list(NoteKeys.paragraphs(id), StoredParagraph.class,
					options);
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
		return findHead(id, options).orElseThrow(() -> new NotFoundException("Note '%s' does not exist".formatted(id)));
	}

	Optional<MetadataEntry<NoteHead>> findHead(String id, ReadOptions... options) {
		return this.metadata.getEntry(NoteKeys.head(id), NoteHead.class, options);
	}

	/**
	 * Reads a note's head and, optionally, one paragraph. The two reads are not atomic,
	 * so the head may be outdated by the time the paragraph is read. This is acceptable
	 * because the change that made it outdated publishes its own event, which updates the
	 * browsers again.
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
		return new NotFoundException("Note '%s' does not contain paragraph '%s'".formatted(noteId, paragraphId));
	}

	private static NoteSummary summary(MetadataEntry<NoteHead> entry) {
		NoteHead head = entry.value();
		return new NoteSummary(NoteKeys.lastSegment(entry.key()), head.name(), head.trashed(), entry.modRevision());
	}

}
