package io.submarine.sample.metadata;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.metadata.AsyncClusterMetadataOperations;
import io.submarine.cluster.metadata.ReadOptions;
import io.submarine.sample.web.Consistency;
import org.jspecify.annotations.Nullable;

/**
 * One page of the entries whose keys start with a given prefix.
 * <p>
 * The REST API accepts any prefix, but the library only lists prefixes that consist of
 * whole key segments. This class therefore lists the prefix up to its last slash and
 * selects the range of keys that match the full prefix.
 *
 * @param revision the revision at which the entries were read
 * @param entries the entries on this page
 * @param next the last key on this page, to be passed as {@code after} to request the
 * next page, or {@code null} if this is the last page
 */
record PrefixPage(long revision, List<EntryJson> entries, @Nullable String next) {

	static final int MAX = 1_000;

	static CompletableFuture<PrefixPage> read(AsyncClusterMetadataOperations metadata, String prefix, int limit,
			String after, Consistency consistency) {
		String folder = prefix.substring(0, prefix.lastIndexOf('/') + 1);
		List<ReadOptions> options = new ArrayList<>(List.of(consistency.options()));
		options.add(ReadOptions.limit(limit));
		options.add(ReadOptions.after((after.compareTo(prefix) >= 0) ? after : justBefore(prefix)));
		return metadata.list(folder, byte[].class, options.toArray(ReadOptions[]::new)).thenApply((page) -> {
			List<EntryJson> entries = page.entries()
				.stream()
				.filter((entry) -> entry.key().startsWith(prefix))
				.map(EntryJson::of)
				.toList();
			boolean more = page.more() && entries.size() == page.entries().size();
			return new PrefixPage(page.revision(), entries, more ? entries.get(entries.size() - 1).key() : null);
		});
	}

	/**
	 * Returns a string that sorts before the given prefix but after all smaller keys.
	 * Listing the keys after this string therefore starts at the prefix itself.
	 */
	private static String justBefore(String prefix) {
		int last = prefix.length() - 1;
		return (last < 0) ? "" : prefix.substring(0, last) + (char) (prefix.charAt(last) - 1) + Character.MAX_VALUE;
	}

}
