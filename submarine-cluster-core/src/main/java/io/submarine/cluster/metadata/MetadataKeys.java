package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The result of {@link ClusterMetadataOperations#listKeys}.
 *
 * @param keys the keys, sorted in the requested order
 * @param more whether more keys follow this page
 * @param revision the revision at which the keys were read
 * @param staleness the {@linkplain MetadataList#staleness() staleness} of a local read
 */
public record MetadataKeys(List<String> keys, boolean more, long revision, Duration staleness) {

	public MetadataKeys {
		keys = List.copyOf(keys);
	}

	/**
	 * Returns the key to pass to {@link ReadOptions#after} for the next page.
	 * @return the last key, or an empty {@code Optional} if there are no keys
	 */
	public Optional<String> lastKey() {
		return this.keys.stream().reduce((earlier, later) -> later);
	}

}
