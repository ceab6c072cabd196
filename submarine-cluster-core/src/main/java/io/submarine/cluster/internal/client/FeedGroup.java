package io.submarine.cluster.internal.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.FeedSelector;
import io.submarine.cluster.internal.protocol.Gap;
import io.submarine.cluster.internal.protocol.StreamCall;
import org.jspecify.annotations.Nullable;

/**
 * The readers that share one stream from a server. The group splits each chunk of the
 * stream into a chunk for each reader that it concerns. No reader is behind the stream,
 * but a reader can be ahead of it. The monitor of the {@link SharedFeed} guards the
 * state.
 */
final class FeedGroup {

	static final FeedRequest EVERYTHING = FeedRequest.newBuilder()
		.addPrefixes("")
		.setEvents(true)
		.setMemberChanges(true)
		.build();

	/** The total length of the prefixes in a request, which must fit into a message. */
	static final int MAX_FILTER_LENGTH = 512 * 1024;

	/**
	 * The number of changes after which idle readers of events are told their position.
	 * Event listeners save it, and would otherwise resume after a restart at a revision
	 * that is no longer retained.
	 */
	private static final long MAX_SILENT_CHANGES = 1000;

	final FeedIndex readers = new FeedIndex();

	long history;

	/** The next revision of the stream, or 0 if the server has yet to determine it. */
	long next;

	/** Whether the stream was opened on the server in this process. */
	boolean local;

	FeedSelector selector = new FeedSelector(FeedRequest.getDefaultInstance());

	@Nullable StreamCall call;

	/** Whether the current stream has delivered its first chunk. */
	boolean answered;

	/** Whether the last chunk contained an item that no reader wants. */
	boolean unwanted;

	/** Whether the last chunk contained an item that a reader wants. */
	boolean wanted;

	/** Continues with a chunk that was put aside because the only reader is full. */
	@Nullable Runnable held;

	private long silentChanges;

	FeedGroup(long history, long next) {
		this.history = history;
		this.next = next;
	}

	/** Returns a request that selects at least what any of the readers selects. */
	static FeedRequest union(Collection<FeedReader> readers) {
		FeedRequest.Builder union = FeedRequest.newBuilder();
		List<String> prefixes = new ArrayList<>();
		boolean puts = false;
		for (FeedReader reader : readers) {
			FeedRequest one = reader.request;
			prefixes.addAll(reader.selector.prefixes());
			puts |= one.getPrefixesCount() > 0 && !one.getWithoutPuts();
			union.setMemberChanges(union.getMemberChanges() || one.getMemberChanges());
			if (one.getEvents()) {
				boolean same = !union.getEvents() || (union.getMemberId().equals(one.getMemberId())
						&& union.getMemberKind().equals(one.getMemberKind()));
				union.setEvents(true)
					.setMemberId(same ? one.getMemberId() : "")
					.setMemberKind(same ? one.getMemberKind() : "");
			}
		}
		return union.setWithoutPuts(!puts).addAllPrefixes(shortened(FeedSelector.minimal(prefixes))).build();
	}

	/** Cuts the longest prefixes, which then select more keys, until all of them fit. */
	private static List<String> shortened(List<String> prefixes) {
		List<String> result = prefixes;
		while (result.stream().mapToLong(String::length).sum() > MAX_FILTER_LENGTH) {
			int limit = result.stream().mapToInt(String::length).max().orElse(0) * 7 / 8;
			result = FeedSelector.minimal(result.stream().map((prefix) -> cut(prefix, limit)).toList());
		}
		return result;
	}

	// Half of a surrogate pair cannot be encoded, and would match no key on the server.
	private static String cut(String prefix, int limit) {
		return (prefix.length() <= limit) ? prefix
				: prefix.substring(0, Character.isLowSurrogate(prefix.charAt(limit)) ? limit - 1 : limit);
	}

	/**
	 * Queues the parts of a chunk, and advances the position. If this method fails, it
	 * can be called again with the same chunk.
	 * @param release called for a reader that cannot stay in this group, before the
	 * position advances
	 * @param served collects the readers for which a part was queued
	 */
	void dispatch(FeedChunk chunk, Consumer<FeedReader> release, List<FeedReader> served) {
		boolean first = !this.answered || chunk.getHistory() != 0;
		boolean replaced = chunk.getGap().getReplaced();
		long newHistory = (chunk.getHistory() != 0) ? chunk.getHistory() : this.history;
		long newNext = replaced ? chunk.getReadTo() + 1 : Math.max(this.next, chunk.getReadTo() + 1);
		Map<FeedReader, FeedChunk.Builder> parts = new LinkedHashMap<>();
		if (first || chunk.hasGap()) {
			for (FeedReader reader : List.copyOf(this.readers.all)) {
				if (first && isUnconfirmed(reader, replaced, newNext)) {
					release.accept(reader);
				}
				else if (replaced || (chunk.hasGap() && reader.position() <= chunk.getGap().getToRevision())) {
					Gap gap = chunk.getGap();
					long from = replaced ? gap.getFromRevision() : Math.max(gap.getFromRevision(), reader.position());
					parts.put(reader, FeedChunk.newBuilder().setGap(gap.toBuilder().setFromRevision(from)));
				}
				else if (!reader.begun) {
					parts.put(reader, FeedChunk.newBuilder());
				}
			}
		}
		split(chunk, parts);
		this.silentChanges += this.local ? chunk.getItemsCount() : newNext - this.next;
		if (this.silentChanges >= MAX_SILENT_CHANGES || chunk.getItemsCount() == 0) {
			this.silentChanges = 0;
			this.readers.ofEvents.stream()
				.filter((reader) -> reader.isIdle() && reader.position() < newNext)
				.forEach((reader) -> parts.putIfAbsent(reader, FeedChunk.newBuilder()));
		}
		parts.forEach((reader, part) -> {
			if (reader.isFull()) {
				release.accept(reader);
			}
			else {
				served.add(reader);
				reader.offer(part, newHistory, replaced ? newNext : Math.max(newNext, reader.next));
			}
		});
		this.history = newHistory;
		this.next = newNext;
		this.answered = true;
	}

	/**
	 * Returns whether the reader's position may not exist. A server checks only the
	 * position at which a stream starts. With a server list, all revisions that the
	 * stream reaches exist as well. In database mode, where the server is always local, a
	 * restore may have removed any of them.
	 */
	private boolean isUnconfirmed(FeedReader reader, boolean replaced, long reached) {
		return this.local ? reader.next > this.next : !reader.begun && !replaced && reader.next > reached;
	}

	private void split(FeedChunk chunk, Map<FeedReader, FeedChunk.Builder> parts) {
		List<FeedChunk.Builder> inBatch = new ArrayList<>();
		this.unwanted = false;
		this.wanted = false;
		for (FeedItem item : chunk.getItemsList()) {
			int before = inBatch.size();
			this.readers.find(item, (reader) -> {
				if (item.getRevision() >= reader.next && reader.selector.selects(item)) {
					inBatch.add(parts.computeIfAbsent(reader, (absent) -> FeedChunk.newBuilder()).addItems(item));
				}
			});
			this.unwanted |= inBatch.size() == before;
			this.wanted |= inBatch.size() > before;
			if (!item.getMore()) {
				inBatch.forEach(FeedGroup::endBatch);
				inBatch.clear();
			}
		}
	}

	/** Ends the batch for a reader that does not receive the batch's last item. */
	private static void endBatch(FeedChunk.Builder part) {
		int last = part.getItemsCount() - 1;
		if (part.getItems(last).getMore()) {
			part.setItems(last, part.getItems(last).toBuilder().setMore(false));
		}
	}

}
