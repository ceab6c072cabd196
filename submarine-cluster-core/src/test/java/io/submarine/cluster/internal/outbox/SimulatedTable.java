package io.submarine.cluster.internal.outbox;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** A table in memory, which lets a test act before and after each statement. */
final class SimulatedTable implements Rows {

	/** The committed rows by their {@code seq}. */
	final TreeMap<Long, Row> rows = new TreeMap<>();

	/** The rows that a failover would bring back. */
	final List<Row> deletedUnconfirmed = new ArrayList<>();

	Step aroundStatement = () -> {
	};

	BooleanSupplier confirmsDeletion = () -> true;

	Consumer<Row> beforeDeletion = (row) -> {
	};

	int rowsRead;

	/** The sweeps that have read a kind from its start, including any deleted rows. */
	int scans;

	int queries;

	int deletions;

	@Override
	public List<Row> withKeys(Set<Long> tasks, Set<Long> groups, long after, long last, int limit) throws SQLException {
		return query(() -> Stream
			.concat(first(tasks, Row::task, after, last, limit), first(groups, Row::group, after, last, limit))
			.toList());
	}

	private Stream<Row> first(Set<Long> keys, ToLongFunction<Row> column, long after, long last, int limit) {
		return between(after, last).filter((row) -> keys.contains(column.applyAsLong(row)))
			.sorted(Comparator.comparingLong(column))
			.limit(limit);
	}

	private Stream<Row> between(long after, long last) {
		return this.rows.subMap(after, false, last, true).values().stream();
	}

	@Override
	public List<String> kinds() throws SQLException {
		this.aroundStatement.run();
		return this.rows.values().stream().map(Row::kind).distinct().toList();
	}

	@Override
	public long last(String kind) throws SQLException {
		return query(
				() -> this.rows.reversed().values().stream().filter((row) -> row.kind().equals(kind)).limit(1).toList())
			.stream()
			.mapToLong(Row::seq)
			.sum();
	}

	@Override
	public List<Row> ofKind(String kind, long after, long last, int limit) throws SQLException {
		this.scans += (after == 0) ? 1 : 0;
		return query(() -> between(after, last).filter((row) -> row.kind().equals(kind)).limit(limit).toList());
	}

	private List<Row> query(Supplier<List<Row>> query) throws SQLException {
		this.aroundStatement.run();
		List<Row> found = query.get();
		this.queries++;
		this.rowsRead += found.size();
		this.aroundStatement.run();
		return found.stream()
			.map((row) -> (Objects.requireNonNull(row.content()).size() > MAX_LISTED_BYTES)
					? row.withoutContent(row.seq()) : row)
			.toList();
	}

	@Override
	public @Nullable ByteString content(long id) throws SQLException {
		this.aroundStatement.run();
		return this.rows.values().stream().filter((row) -> row.id() == id).findFirst().map(Row::content).orElse(null);
	}

	@Override
	public boolean delete(List<Long> ids) throws SQLException {
		this.aroundStatement.run();
		this.deletions++;
		Set<Long> wanted = Set.copyOf(ids);
		List<Row> found = this.rows.values().stream().filter((row) -> wanted.contains(row.id())).toList();
		found.forEach(this.beforeDeletion);
		found.forEach((row) -> this.rows.remove(row.seq()));
		this.deletedUnconfirmed.addAll(found);
		boolean confirmed = !found.isEmpty() && this.confirmsDeletion.getAsBoolean();
		if (confirmed) {
			this.deletedUnconfirmed.clear();
		}
		this.aroundStatement.run();
		return confirmed;
	}

	void failOver() {
		this.deletedUnconfirmed.forEach((row) -> this.rows.put(row.seq(), row));
		this.deletedUnconfirmed.clear();
	}

	interface Step {

		void run() throws SQLException;

	}

}
