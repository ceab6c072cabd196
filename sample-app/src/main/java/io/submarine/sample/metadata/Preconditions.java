package io.submarine.sample.metadata;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;

import io.submarine.cluster.ConditionFailedException;
import io.submarine.sample.web.BadRequestException;
import io.submarine.sample.web.ConflictException;
import io.submarine.sample.web.EntityTags;
import org.jspecify.annotations.Nullable;

import org.springframework.http.HttpHeaders;

/**
 * Applies the {@code If-Match} and {@code If-None-Match} request headers to a write.
 * <p>
 * These headers can allow several versions, but the cluster can compare an entry with
 * only one version per write. The write is therefore attempted with one allowed version.
 * If the entry turns out to have a different version that the header also allows, the
 * write is retried with that version.
 */
final class Preconditions {

	/**
	 * The expected version of an unconditional write, which succeeds whether or not the
	 * entry exists.
	 */
	static final long ANY = -1;

	private static final Pattern VERSION = Pattern.compile("[1-9][0-9]{0,17}");

	private final LongPredicate allowed;

	private final long first;

	private Preconditions(LongPredicate allowed, long first) {
		this.allowed = allowed;
		this.first = first;
	}

	static Preconditions of(HttpHeaders headers) {
		EntityTags match = EntityTags.of(headers, HttpHeaders.IF_MATCH);
		EntityTags noneMatch = EntityTags.of(headers, HttpHeaders.IF_NONE_MATCH);
		if (match != null && noneMatch != null) {
			throw new BadRequestException("The If-Match and If-None-Match headers cannot be used in the same request",
					null);
		}
		if (match != null) {
			return new Preconditions(match, likely(match));
		}
		return (noneMatch != null) ? new Preconditions(noneMatch.negate(), 0) : new Preconditions((any) -> false, ANY);
	}

	private static long likely(EntityTags match) {
		return match.tags()
			.stream()
			.map((tag) -> tag.isWildcard() ? "1" : tag.tag())
			.filter(VERSION.asMatchPredicate())
			.mapToLong(Long::parseLong)
			.findFirst()
			.orElseThrow(() -> new ConflictException(
					("None of the If-Match tags %s is a valid entry version. A version is a positive number, "
							+ "such as \"7\".")
						.formatted(match.tags())));
	}

	/**
	 * Performs a write subject to these preconditions.
	 * @param change a function that performs the write only if the entry has the given
	 * version, where 0 means that the entry must not exist and {@link #ANY} means no
	 * condition
	 * @return a future for the result of the write, which fails with a
	 * {@link VersionConflictException} if the preconditions are not met
	 */
	<T> CompletableFuture<T> apply(LongFunction<CompletableFuture<T>> change) {
		return apply(this.first, change);
	}

	private <T> CompletableFuture<T> apply(long version, LongFunction<CompletableFuture<T>> change) {
		return change.apply(version).exceptionallyCompose((failure) -> {
			if (!(cause(failure) instanceof ConditionFailedException failed)) {
				return CompletableFuture.failedFuture(failure);
			}
			return this.allowed.test(failed.foundVersion()) ? apply(failed.foundVersion(), change)
					: CompletableFuture.failedFuture(new VersionConflictException(version, failed));
		});
	}

	static @Nullable Throwable cause(@Nullable Throwable failure) {
		return (failure instanceof CompletionException) ? failure.getCause() : failure;
	}

}
