package io.submarine.cluster.internal.client.feed;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.internal.protocol.MemberChange;
import org.jspecify.annotations.Nullable;

/**
 * Converts the protobuf change feed items that a server sends to {@link FeedItem}
 * objects.
 */
final class FeedDecoder {

	private FeedDecoder() {
	}

	/**
	 * Decodes the given items and groups them by the command that produced them. Items of
	 * a kind that was introduced by a newer release are skipped.
	 */
	static List<List<FeedItem>> commands(List<io.submarine.cluster.internal.protocol.FeedItem> items) {
		List<List<FeedItem>> commands = new ArrayList<>();
		List<FeedItem> command = new ArrayList<>();
		for (io.submarine.cluster.internal.protocol.FeedItem item : items) {
			FeedItem decoded = decode(item);
			if (decoded != null) {
				command.add(decoded);
			}
			if (!item.getMore() && !command.isEmpty()) {
				commands.add(List.copyOf(command));
				command.clear();
			}
		}
		if (!command.isEmpty()) {
			commands.add(List.copyOf(command));
		}
		return commands;
	}

	private static @Nullable FeedItem decode(io.submarine.cluster.internal.protocol.FeedItem item) {
		Instant time = Instant.ofEpochMilli(item.getTimeMillis());
		MemberChange member = item.getMember();
		return switch (item.getItemCase()) {
			case PUT -> new EntryPut(time, item.getPut());
			case DELETION ->
				new EntryDeleted(item.getRevision(), time, item.getDeletion().getKey(), item.getDeletion().getCause());
			case EVENT -> new EventPublished(item.getRevision(), time, item.getEvent());
			case MEMBER ->
				(member.getKind() == MemberChange.Kind.UNRECOGNIZED) ? null : new MemberChanged(item.getRevision(),
						time, member.getKey(), member.getKind(), member.getLeaseId());
			case ITEM_NOT_SET -> null;
		};
	}

}
