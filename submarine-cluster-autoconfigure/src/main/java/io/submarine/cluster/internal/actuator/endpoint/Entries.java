package io.submarine.cluster.internal.actuator.endpoint;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ConditionFailedException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.stats.ReplicaView;
import io.submarine.cluster.internal.stats.ReplicaView.StoredEntry;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.cluster.metadata.WriteOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import tools.jackson.core.JacksonException;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Implements the endpoint operations that list, search, write and delete entries of the
 * key-value store.
 */
final class Entries {

	private static final Logger logger = Loggers.get(ClusterEndpoint.class);

	private static final int SCAN_PAGE = 1000;

	/** Bounds the memory for validating a value, whose exact limit the store checks. */
	private static final int MAX_VALUE_CHARS = 2 * 1024 * 1024;

	/**
	 * A suffix for skipping a key prefix. A prefix followed by this suffix sorts after
	 * every key that starts with the prefix.
	 */
	private static final String END = String.valueOf(Character.MAX_VALUE).repeat(Keys.MAX_BYTES);

	private Entries() {
	}

	/**
	 * Returns a page of entries. Search results never include values, because the search
	 * would then also have to limit the page by its size in bytes.
	 */
	static ClusterDescriptors.EntryPage list(ReplicaView replica, Selection selection, boolean values) {
		ReplicaView.Page page = selection.search().isEmpty()
				? replica.entries(selection.prefix(), selection.after(), selection.limit(), values)
				: search(replica, selection);
		return new ClusterDescriptors.EntryPage(replica.revision(), page.entries(), page.next());
	}

	private static ReplicaView.Page search(ReplicaView replica, Selection selection) {
		List<StoredEntry> found = new ArrayList<>();
		String after = selection.after();
		while (after != null) {
			ReplicaView.Page page = replica.entries(selection.prefix(), after, SCAN_PAGE, false);
			for (StoredEntry entry : page.entries()) {
				if (selection.isFound(entry.key())) {
					if (found.size() == selection.limit()) {
						return new ReplicaView.Page(found, found.getLast().key());
					}
					found.add(entry);
				}
			}
			after = page.next();
		}
		return new ReplicaView.Page(found, null);
	}

	/**
	 * Returns a page of the direct children of a key prefix, treating '/' as a path
	 * separator. The method skips over the contents of each subtree, so it needs only one
	 * lookup per returned item, regardless of how many keys a subtree contains.
	 */
	static ClusterDescriptors.Tree tree(ReplicaView replica, Selection selection) {
		if (!selection.search().isEmpty()) {
			throw new EndpointProblemException(400,
					"The part 'tree' does not support the parameter 'search'. Use the part 'entries' to search.");
		}
		List<String> folders = new ArrayList<>();
		List<StoredEntry> entries = new ArrayList<>();
		String last = selection.after();
		while (true) {
			List<StoredEntry> following = replica
				.entries(selection.prefix(), last.endsWith("/") ? last + END : last, 1, false)
				.entries();
			if (following.isEmpty() || folders.size() + entries.size() == selection.limit()) {
				return new ClusterDescriptors.Tree(replica.revision(), folders, entries,
						following.isEmpty() ? null : last);
			}
			StoredEntry entry = following.get(0);
			int slash = entry.key().indexOf('/', selection.prefix().length());
			if (slash < 0) {
				last = entry.key();
				entries.add(entry);
			}
			else {
				last = entry.key().substring(0, slash + 1);
				folders.add(last);
			}
		}
	}

	/**
	 * Writes an entry if its current {@code modRevision} matches the expected value. We
	 * compare the revision instead of the version because the version is reset when a key
	 * is deleted and recreated, so a version check could miss a concurrent change.
	 */
	static String put(Cluster cluster, @Nullable String key, @Nullable Long modRevision, @Nullable String value,
			@Nullable String valueBase64) {
		String name = Requests.required("key", key, "the key of the entry");
		long expected = modRevision(modRevision, 0);
		int length = Objects.requireNonNullElse(value, Objects.requireNonNullElse(valueBase64, "")).length();
		if (length > MAX_VALUE_CHARS) {
			throw new EndpointProblemException(400,
					("The value has %s characters, but the endpoint accepts at most %s. A stored value is also limited by "
							+ "submarine.cluster.metadata.max-value-size.")
						.formatted(length, MAX_VALUE_CHARS));
		}
		byte[] bytes = bytes(value, valueBase64);
		try {
			MetadataEntry<byte[]> entry = cluster.metadata()
				.put(name, bytes, (expected == 0) ? WriteOptions.ifAbsent() : WriteOptions.ifRevision(expected));
			logger.info("An operator wrote the entry '{}' in cluster {} at revision {} through the Actuator endpoint",
					name, cluster.name(), entry.modRevision());
			return "The entry '%s' was stored as version %s.".formatted(name, entry.version());
		}
		catch (NotAppliedException ex) {
			throw problem(ex, name, expected);
		}
	}

	static String delete(Cluster cluster, @Nullable String key, @Nullable Long modRevision) {
		String name = Requests.required("key", key, "the key of the entry");
		long expected = modRevision(modRevision, 1);
		try {
			cluster.metadata().delete(name, WriteOptions.ifRevision(expected));
			logger.info("An operator deleted the entry '{}' in cluster {} through the Actuator endpoint", name,
					cluster.name());
			return "The entry '%s' was deleted.".formatted(name);
		}
		catch (NotAppliedException ex) {
			throw problem(ex, name, expected);
		}
	}

	private static long modRevision(@Nullable Long modRevision, long minimum) {
		if (modRevision == null || modRevision < minimum) {
			throw new EndpointProblemException(400,
					("The parameter 'modRevision' is %s. Set it to the current modRevision of the entry, or "
							+ "to 0 to create a new entry with 'put'.")
						.formatted((modRevision != null) ? modRevision : "missing"));
		}
		return modRevision;
	}

	private static byte[] bytes(@Nullable String value, @Nullable String valueBase64) {
		if (value != null && valueBase64 == null) {
			return json(value);
		}
		if (value != null || valueBase64 == null) {
			throw new EndpointProblemException(400,
					"Specify exactly one of the parameters 'value' (JSON text) and 'valueBase64' "
							+ "(Base64-encoded bytes).");
		}
		try {
			return Base64.getDecoder().decode(valueBase64);
		}
		catch (IllegalArgumentException ex) {
			throw new EndpointProblemException(400,
					"The parameter 'valueBase64' is not valid Base64. Cause: " + ex.getMessage(), ex);
		}
	}

	/**
	 * Validates the JSON and returns the original text as UTF-8. The text is not
	 * reserialized because that could round its numbers.
	 */
	private static byte[] json(String value) {
		if (!StandardCharsets.UTF_8.newEncoder().canEncode(value)) {
			throw new EndpointProblemException(400,
					"The value is not valid Unicode because it contains an unpaired surrogate.");
		}
		try {
			JsonNode json = JsonMapper.shared().readTree(value);
			if (json.isMissingNode() || json.isNull()) {
				throw new EndpointProblemException(400,
						"The value must not be empty or null. To remove the value, delete the entry instead.");
			}
			return value.getBytes(StandardCharsets.UTF_8);
		}
		catch (JacksonException ex) {
			// The parser's own message names its classes and settings.
			TokenStreamLocation at = ex.getLocation();
			throw new EndpointProblemException(400,
					"The value is not valid JSON. Note that a string must be enclosed in double quotes. "
							+ ((at != null && at.getLineNr() > 0)
									? "The error is near line %s, column %s.".formatted(at.getLineNr(),
											at.getColumnNr())
									: "The value may also be nested too deeply, or contain a number or name that is too long."),
					ex);
		}
	}

	private static RuntimeException problem(NotAppliedException ex, String key, long expected) {
		if (ex instanceof ConditionFailedException failed) {
			String found = (failed.foundVersion() == 0) ? "was deleted in the meantime" : "%s and now has version %s"
				.formatted((expected == 0) ? "already exists" : "was changed in the meantime", failed.foundVersion());
			return new EndpointProblemException(409, "The entry '%s' %s.".formatted(key, found), ex);
		}
		return switch (ex.reason()) {
			case INVALID_REQUEST, LIMIT_EXCEEDED ->
				new EndpointProblemException(400, String.valueOf(ex.getMessage()), ex);
			default -> ex;
		};
	}

}
