package io.submarine.cluster.benchmark.client;

import java.io.Serializable;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The kinds of value that the workloads write, generated from a seed. */
public enum Input {

	/** Nested records. The size is the number of lines, of about 100 bytes each. */
	ORDER,

	/**
	 * A record with a {@code TreeSet}. The size is the number of IDs, of 10 bytes each.
	 */
	SET,

	/** A record with a map of records. The size is the number of map entries. */
	MAP,

	/** A record with a text. The size is the number of words. */
	TEXT;

	Object generate(long seed, int size) {
		Random random = new Random(seed);
		return switch (this) {
			case ORDER -> new Order(0, new Customer(word(random, 12), word(random, 8), Set.of(word(random, 5))),
					Instant.ofEpochSecond(random.nextInt(Integer.MAX_VALUE)),
					Stream.generate(() -> line(random)).limit(size).toList());
			case SET -> new Group(word(random, 12),
					Stream.generate(() -> word(random, 7))
						.distinct()
						.limit(size)
						.collect(Collectors.toCollection(TreeSet::new)));
			case MAP -> new Catalog(Stream.generate(() -> word(random, 10))
				.distinct()
				.limit(size)
				.collect(Collectors.toMap(Function.identity(), (key) -> line(random))));
			case TEXT -> new Note(word(random, 12),
					Stream.generate(() -> word(random, 2 + random.nextInt(8)) + (random.nextInt(10) == 0 ? "é\n" : ""))
						.limit(size)
						.collect(Collectors.joining(" ")));
		};
	}

	private static Line line(Random random) {
		return new Line(word(random, 10), word(random, 30), 1 + random.nextInt(9),
				BigDecimal.valueOf(random.nextInt(100_000), 2));
	}

	private static String word(Random random, int length) {
		return new String(random.ints(length, 'a', 'z' + 1).toArray(), 0, length);
	}

	/** An order. Workloads use its number as a version or as the ID of a message. */
	public record Order(long number, Customer customer, Instant placed, List<Line> lines) implements Serializable {

		public Order withNumber(long other) {
			return new Order(other, this.customer, this.placed, this.lines);
		}

	}

	public record Customer(String name, String city, Set<String> roles) implements Serializable {
	}

	public record Line(String article, String description, int quantity, BigDecimal price) implements Serializable {
	}

	@SuppressWarnings("NonApiType") // The declared type is what the row measures.
	public record Group(String name, TreeSet<String> ids) {
	}

	public record Catalog(Map<String, Line> articles) {
	}

	public record Note(String title, String text) {
	}

}
