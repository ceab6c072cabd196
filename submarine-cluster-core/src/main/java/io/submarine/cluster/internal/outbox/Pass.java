package io.submarine.cluster.internal.outbox;

import java.sql.SQLException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

import org.jspecify.annotations.Nullable;

/**
 * Sends the rows that some requests name, after all earlier rows with the same keys. Only
 * the table knows which rows have survived savepoints and rollbacks, so even the
 * instance's own rows come from there.
 */
final class Pass {

	/** The number of rows for each key column at which a pass gives up. */
	static final int LIMIT = 2 * Sender.PAGE + 1;

	private final Rows table;

	private final RowKeys keys;

	private final Sender sender;

	private final List<Request> requests;

	private final boolean barrier;

	private final Set<Long> tasks = new HashSet<>();

	private final Set<Long> groups = new HashSet<>();

	private long last;

	/**
	 * Prepares a pass.
	 * @param requests either barriers or none
	 */
	Pass(Rows table, RowKeys keys, Sender sender, List<Request> requests) {
		this.table = table;
		this.keys = keys;
		this.sender = sender;
		this.requests = requests;
		this.barrier = requests.getFirst().barrier();
		for (Request request : requests) {
			for (Row row : request.rows()) {
				addKeys(row);
				this.last = this.barrier ? Long.MAX_VALUE : Math.max(this.last, row.seq());
			}
		}
	}

	/**
	 * Sends the rows and completes the requests.
	 * @return {@code false} if nothing was done because the keys have too many rows
	 */
	boolean run() throws SQLException {
		while (true) {
			List<Row> rows = select();
			if (rows == null) {
				return false;
			}
			Sender.Result result = this.sender.send(rows, this.barrier);
			if (!result.stale) {
				this.requests.forEach((request) -> complete(request, result.waiting));
				return true;
			}
		}
	}

	/** Repeats the query until it has covered the keys of all rows that it returns. */
	private @Nullable List<Row> select() throws SQLException {
		while (true) {
			TreeMap<Long, Row> found = new TreeMap<>();
			this.table.withKeys(this.tasks, this.groups, 0, this.last, LIMIT)
				.forEach((row) -> found.put(row.seq(), row));
			if (isCut(found.values(), this.tasks, Row::task) || isCut(found.values(), this.groups, Row::group)) {
				return null;
			}
			boolean covered = true;
			for (Row row : found.values()) {
				if (!this.sender.wasSent(row) && (this.barrier || !this.sender.isRefused(row))) {
					covered &= !addKeys(row);
				}
			}
			if (covered) {
				return List.copyOf(found.values());
			}
			// New rows must not prevent a barrier from finishing.
			this.last = found.lastKey();
		}
	}

	private static boolean isCut(Collection<Row> rows, Set<Long> queried, ToLongFunction<Row> column) {
		return rows.size() >= LIMIT
				&& rows.stream().filter((row) -> queried.contains(column.applyAsLong(row))).count() >= LIMIT;
	}

	private boolean addKeys(Row row) {
		long group = this.keys.groupOf(row);
		boolean newTask = row.task() != 0 && this.tasks.add(row.task());
		boolean newGroup = group != 0 && this.groups.add(group);
		return newTask || newGroup;
	}

	private void complete(Request request, List<Row> waiting) {
		if (request.barrier() && waiting.stream().anyMatch((row) -> shareKey(row, request.rows().getFirst()))) {
			request.done().completeExceptionally(Sender.quotaFull());
		}
		else {
			request.done().complete(true);
		}
	}

	private boolean shareKey(Row first, Row second) {
		return first.task() == second.task() || (this.keys.groupOf(first) != 0 && first.group() == second.group());
	}

}
