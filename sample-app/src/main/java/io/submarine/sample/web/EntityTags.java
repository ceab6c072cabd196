package io.submarine.sample.web;

import java.util.List;
import java.util.function.LongPredicate;

import org.jspecify.annotations.Nullable;

import org.springframework.http.ETag;
import org.springframework.http.HttpHeaders;

/**
 * The versions or revisions in {@code If-Match} or {@code If-None-Match}. Unlike in RFC
 * 9110, {@code W/"1"} matches {@code "1"} in {@code If-Match}, too: proxies that compress
 * responses change the tag in this way, and the content stays the same.
 *
 * @param header what names them
 * @param tags their tags, or {@code *} for any
 */
public record EntityTags(String header, List<ETag> tags) implements LongPredicate {

	/**
	 * Reads a header.
	 * @param headers the request's headers
	 * @param header the name of one
	 * @return the tags; {@code null} if the header is missing
	 * @throws BadRequestException if it contains no tag
	 */
	public static @Nullable EntityTags of(HttpHeaders headers, String header) {
		List<String> lines = headers.getOrEmpty(header);
		List<ETag> tags = ETag.parse(String.join(",", lines));
		if (tags.isEmpty() && !lines.isEmpty()) {
			throw new BadRequestException(
					"%s is '%s', must be tags in quotes, as in \"7\", or *".formatted(header, String.join(",", lines)),
					null);
		}
		return tags.isEmpty() ? null : new EntityTags(header, tags);
	}

	/**
	 * Rejects a header that is not supported. If it was ignored, a change could be
	 * applied against the condition of the client.
	 * @param headers the request's headers
	 * @param header the name of the one that is not supported
	 * @throws BadRequestException if the request has this header
	 */
	public static void refuse(HttpHeaders headers, String header) {
		if (headers.containsHeader(header)) {
			throw new BadRequestException("%s is not supported here".formatted(header), null);
		}
	}

	/**
	 * Whether a version matches.
	 * @param version its version or revision; 0 if there is nothing
	 * @return true if so
	 */
	@Override
	public boolean test(long version) {
		return version > 0
				&& this.tags.stream().anyMatch((tag) -> tag.isWildcard() || tag.tag().equals(Long.toString(version)));
	}

}
