package io.submarine.cluster.internal.protocol;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Remembers the names of dropped topic messages in a limited amount of memory. If there
 * are too many names, the most similar ones are replaced by their common prefix. The set
 * can therefore cover messages that were not dropped, but never omits a dropped message.
 * Not thread-safe.
 */
public final class LostNames {

	/** Terminates each part of a name, so that a name is not a prefix of another name. */
	public static final String END = "\0";

	/** The memory limit of one set, which is enough for about 800 typical names. */
	public static final int MAX_BYTES = 128 << 10;

	private static final int MAX_LENGTH = 512;

	private static final int ENTRY_BYTES = 96;

	/** The sequence number of the last dropped message for each prefix. */
	private Map<String, Long> prefixes = new HashMap<>(2);

	private long bytes;

	static String nameOf(TopicItem message) {
		return truncate(message.getTopic() + END + message.getDestination() + END, MAX_LENGTH);
	}

	/** Returns the part of a message's name that follows its topic. */
	public static String destinationOf(TopicItem message) {
		return truncate(message.getDestination() + END, MAX_LENGTH);
	}

	/** The empty prefix is free, so that a set can shrink to any limit. */
	static int cost(String prefix) {
		return prefix.isEmpty() ? 0 : ENTRY_BYTES + 2 * prefix.length();
	}

	static int commonLength(String first, String second) {
		int limit = Math.min(first.length(), second.length());
		int length = 0;
		while (length < limit && first.charAt(length) == second.charAt(length)) {
			length++;
		}
		return length;
	}

	/** Removes the part of a very long destination that no name would include. */
	public static String truncate(String destination) {
		// The remainder must still be too long to be mistaken for a complete name.
		return truncate(destination, MAX_LENGTH + 1);
	}

	private static String truncate(String name, int length) {
		if (name.length() <= length) {
			return name;
		}
		// Half of a surrogate pair would reach other instances as a question mark.
		boolean splitsPair = length > 0 && Character.isHighSurrogate(name.charAt(length - 1));
		return name.substring(0, splitsPair ? length - 1 : length);
	}

	public void add(String prefix, long sequence) {
		put(truncate(prefix, MAX_LENGTH), sequence);
		shrinkTo(MAX_BYTES);
	}

	private void put(String prefix, long sequence) {
		int before = this.prefixes.size();
		this.prefixes.merge(prefix, sequence, Math::max);
		if (this.prefixes.size() > before) {
			this.bytes += cost(prefix);
		}
	}

	/** Returns a copy with the prefixes that may have lost a message in a range. */
	LostNames between(long first, long last) {
		LostNames copy = new LostNames();
		forEach((prefix, sequence) -> {
			if (sequence >= first) {
				copy.put(prefix, Math.min(sequence, last));
			}
		});
		return copy;
	}

	void removeUpTo(long sequence) {
		if (this.prefixes.values().removeIf((last) -> last <= sequence)) {
			this.bytes = this.prefixes.keySet().stream().mapToLong(LostNames::cost).sum();
		}
	}

	void forEach(BiConsumer<String, Long> action) {
		this.prefixes.forEach(action);
	}

	long bytes() {
		return this.bytes;
	}

	void shrinkTo(long limit) {
		while (this.bytes > limit) {
			halve();
		}
	}

	/** Merges the half of the alphabetical neighbors that have the most in common. */
	private void halve() {
		List<Map.Entry<String, Long>> sorted = new ArrayList<>(this.prefixes.entrySet());
		sorted.sort(Map.Entry.comparingByKey());
		this.prefixes = new HashMap<>(2);
		this.bytes = 0;
		if (sorted.size() == 1) {
			put(shorten(sorted.get(0).getKey()), sorted.get(0).getValue());
			return;
		}
		int[] common = new int[sorted.size() - 1];
		Arrays.setAll(common, (i) -> commonLength(sorted.get(i).getKey(), sorted.get(i + 1).getKey()));
		int median = Arrays.stream(common).sorted().toArray()[common.length / 2];
		int length = MAX_LENGTH;
		long sequence = 0;
		for (int i = 0; i < sorted.size(); i++) {
			sequence = Math.max(sequence, sorted.get(i).getValue());
			if (i < common.length && common[i] >= median) {
				length = Math.min(length, common[i]);
			}
			else {
				put(truncate(sorted.get(i).getKey(), length), sequence);
				length = MAX_LENGTH;
				sequence = 0;
			}
		}
	}

	/** Halves the destination, or the topic if nothing is left of the destination. */
	private static String shorten(String prefix) {
		int destination = prefix.indexOf(END) + 1;
		int kept = (destination < prefix.length()) ? destination : 0;
		return truncate(prefix, (kept + prefix.length()) / 2);
	}

	public List<TopicLoss> toList() {
		List<TopicLoss> losses = new ArrayList<>();
		forEach((prefix, sequence) -> losses
			.add(TopicLoss.newBuilder().setPrefix(prefix).setSequence(sequence).build()));
		return losses;
	}

}
