package io.submarine.sample.metadata;

import java.util.Base64;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.sample.web.RawJson;
import org.jspecify.annotations.Nullable;

/**
 * The JSON representation of an entry in the key-value store.
 *
 * @param value the stored value, or JSON {@code null} if the stored bytes are not valid
 * JSON
 * @param valueBytes the stored bytes in Base64, present only if they are not valid JSON.
 * This can happen because other applications can store arbitrary bytes
 */
record EntryJson(String key, RawJson value, long version, long createRevision, long modRevision, long leaseId,
		@JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String valueBytes) {

	private static final RawJson NULL = new RawJson("null");

	static EntryJson of(MetadataEntry<byte[]> entry) {
		RawJson value = RawJson.ofStored(entry.value());
		return new EntryJson(entry.key(), (value != null) ? value : NULL, entry.version(), entry.createRevision(),
				entry.modRevision(), entry.leaseId(),
				(value != null) ? null : Base64.getEncoder().encodeToString(entry.value()));
	}

	String etag() {
		return "\"" + this.version + "\"";
	}

}
