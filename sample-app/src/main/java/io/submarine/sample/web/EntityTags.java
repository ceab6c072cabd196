package io.submarine.sample.web;

import java.util.List;
import java.util.function.LongPredicate;

import org.jspecify.annotations.Nullable;

import org.springframework.http.ETag;
import org.springframework.http.HttpHeaders;

/**
 * The entity tags in an {@code If-Match} or {@code If-None-Match} header. Each tag is the
 * version of an entry or the revision of a note.
 * <p>
 * Unlike in RFC 9110, the weak tag {@code W/"1"} also matches {@code "1"} in
 * {@code If-Match}. Proxies that compress responses turn strong tags into weak tags, even
 * though the content is unchanged.
 *
 * @param header the name of the header
 * @param tags the tags in the header, where {@code *} matches any version
 */
public record EntityTags(String header, List<ETag> tags) implements LongPredicate {

	/**
	 * Parses the entity tags in a request header.
	 * @param headers the request headers
	 * @param header the name of the header to parse
	 * @return the tags, or {@code null} if the header is absent
	 * @throws BadRequestException if the header is present but contains no valid tag
	 */
	public static @Nullable EntityTags of(HttpHeaders headers, String header) {
		List<String> lines = headers.getOrEmpty(header);
		List<ETag> tags = ETag.parse(String.join(",", lines));
		if (tags.isEmpty() && !lines.isEmpty()) {
			throw new BadRequestException(
					"The %s header must contain quoted entity tags, such as \"7\", or *, but was '%s'".formatted(header,
							String.join(",", lines)),
					null);
		}
		return tags.isEmpty() ? null : new EntityTags(header, tags);
	}

	/**
	 * Rejects a request that contains an unsupported conditional header. Ignoring the
	 * header could apply a change even though the caller's condition is not met.
	 * @param headers the request headers
	 * @param header the name of the unsupported header
	 * @throws BadRequestException if the request contains the header
	 */
	public static void reject(HttpHeaders headers, String header) {
		if (headers.containsHeader(header)) {
			throw new BadRequestException("The %s header is not supported for this operation".formatted(header), null);
		}
	}

	/**
	 * Returns whether any of the tags matches the given version.
	 * @param version the current version or revision of the resource, or 0 if the
	 * resource does not exist
	 * @return {@code true} if the resource exists and a tag matches its version
	 */
	@Override
	public boolean test(long version) {
		return version > 0
				&& this.tags.stream().anyMatch((tag) -> tag.isWildcard() || tag.tag().equals(Long.toString(version)));
	}

}
