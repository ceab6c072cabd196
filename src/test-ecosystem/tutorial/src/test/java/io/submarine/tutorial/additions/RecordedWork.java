package io.submarine.tutorial.additions;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * The work of the measured jobs. Each run inserts a row in a transaction. It also records
 * its start and its end in a file, which neither a rollback nor a database outage
 * affects.
 */
public class RecordedWork {

	/** The name of the file in the home directory that all instances append to. */
	public static final String JOURNAL = "runs.txt";

	/** The name of a file whose existence makes the next frequent run a long run. */
	public static final String LONG_RUN_REQUEST = "long-run";

	/** The period of the frequent job, in seconds. */
	public static final int FREQUENT = 5;

	/**
	 * The period of the rare job, in seconds. Only the most recent run is caught up, so a
	 * restart could repeat a run only if the period is longer than the outage.
	 */
	public static final int RARE = 120;

	static final String FREQUENT_CRON = "*/" + FREQUENT + " * * * * *";

	static final String RARE_CRON = "0 */" + RARE / 60 + " * * * *";

	/** Outlasts both the preStop delay and a lock that is no longer renewed. */
	private static final int LONG_RUN_SECONDS = 12;

	private final Path home = Path.of(System.getProperty("user.home"));

	private final JdbcTemplate jdbc;

	private final TransactionTemplate transaction;

	RecordedWork(JdbcTemplate jdbc, TransactionTemplate transaction) {
		this.jdbc = jdbc;
		this.transaction = transaction;
	}

	void run(int period) throws IOException {
		long start = System.currentTimeMillis();
		String id = UUID.randomUUID().toString();
		boolean isLong = period == FREQUENT && Files.deleteIfExists(this.home.resolve(LONG_RUN_REQUEST));
		append("start %s %s %s %s %s".formatted(id, start, period, ProcessHandle.current().pid(), isLong));
		try {
			this.transaction.executeWithoutResult((status) -> {
				this.jdbc.update("insert into committed_run values (?)", id);
				this.jdbc.execute("select pg_sleep(%s)".formatted(isLong ? LONG_RUN_SECONDS : 0.5));
			});
		}
		finally {
			append("end %s %s".formatted(id, System.currentTimeMillis()));
		}
	}

	private void append(String line) throws IOException {
		Files.writeString(this.home.resolve(JOURNAL), line + "\n", StandardOpenOption.APPEND);
	}

}
