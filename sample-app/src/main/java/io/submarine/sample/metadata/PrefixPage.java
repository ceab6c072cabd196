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
		List<ReadOptions> options = new ArrayList<>(List.of(consistency.options()));
		options.add(ReadOptions.limit(limit));
		options.add(ReadOptions.after(after));
		return metadata.list(prefix, byte[].class, options.toArray(ReadOptions[]::new))
			.thenApply((page) -> new PrefixPage(page.revision(), page.entries().stream().map(EntryJson::of).toList(),
					page.more() ? page.lastKey().orElseThrow() : null));
	}

}
