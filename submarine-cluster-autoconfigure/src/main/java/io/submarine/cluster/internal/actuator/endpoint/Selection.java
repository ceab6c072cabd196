package io.submarine.cluster.internal.actuator.endpoint;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * The filter and paging parameters of a request for a list. An empty {@code prefix},
 * {@code search} or {@code after} does not restrict the result.
 */
record Selection(String prefix, String search, String after, int limit) {

	static Selection of(@Nullable String prefix, @Nullable String search, @Nullable String after, int limit) {
		return new Selection(Objects.requireNonNullElse(prefix, ""),
				Objects.requireNonNullElse(search, "").toLowerCase(Locale.ROOT), Objects.requireNonNullElse(after, ""),
				limit);
	}

	Selection unlimited() {
		return new Selection(this.prefix, this.search, this.after, Integer.MAX_VALUE);
	}

	/**
	 * Returns whether an item matches the filter. The name must start with the prefix,
	 * and the search text must occur in the name or in one of the other fields.
	 */
	boolean matches(String name, String... others) {
		return name.startsWith(this.prefix) && (isFound(name) || Stream.of(others).anyMatch(this::isFound));
	}

	boolean isFound(String text) {
		return text.toLowerCase(Locale.ROOT).contains(this.search);
	}

	/**
	 * Sorts the matching items by name and returns the requested page.
	 */
	<T> Page<T> page(List<T> all, Function<T, String> name) {
		List<T> rest = all.stream()
			.filter((item) -> name.apply(item).compareTo(this.after) > 0)
			.sorted(Comparator.comparing(name))
			.toList();
		return (rest.size() > this.limit)
				? new Page<>(rest.subList(0, this.limit), name.apply(rest.get(this.limit - 1)))
				: new Page<>(rest, null);
	}

	/**
	 * A page of items. {@code next} is the {@code after} parameter for the next page, or
	 * {@code null} on the last page.
	 */
	record Page<T>(List<T> items, @Nullable String next) {

	}

}
