package io.submarine.cluster.integration.processes;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

import javax.sql.DataSource;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterException;
import io.submarine.cluster.FeedGap;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.metadata.Watch;
import io.submarine.cluster.metadata.WatchListener;
import io.submarine.cluster.metadata.WatchOptions;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.TaskContext;
import io.submarine.cluster.task.TaskHandler;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static io.submarine.cluster.integration.processes.DatabaseInstanceMain.FAILED;
import static io.submarine.cluster.integration.processes.DatabaseInstanceMain.GAP;
import static io.submarine.cluster.integration.processes.DatabaseInstanceMain.NOT_APPLIED;

/**
 * The commands of {@link DatabaseInstanceMain} that combine business rows with tasks and
 * events. A <em>receipt</em> is a task that runs at once, and a <em>reminder</em> is a
 * task that keeps waiting, so that it can be replaced, canceled and found.
 * <p>
 * The command {@code direct} makes one of the following changes, and {@code transaction}
 * makes several. The test gives each change a unique number, which a transaction also
 * inserts into the table {@code purchase}.
 * <ul>
 * <li>{@code receipt:NUMBER} and {@code receipt:NUMBER:GROUP} enqueue a receipt.</li>
 * <li>{@code event:NUMBER} publishes an event.</li>
 * <li>{@code put:NUMBER:ID} and {@code cancel:NUMBER:ID} change a reminder.</li>
 * </ul>
 * A transaction can also contain these steps:
 * <ul>
 * <li>{@code savepoint} creates a savepoint, and {@code undo} rolls back to it.</li>
 * <li>{@code rollback} marks the transaction for a rollback.</li>
 * <li>{@code error} ignores a failed statement, after which PostgreSQL rolls back instead
 * of committing.</li>
 * <li>{@code hold} blocks directly after the commit, until the command {@code release}.
 * </li>
 * <li>{@code find:ID} adds the reminder to the response directly after the commit.</li>
 * </ul>
 */
public class Purchases {

	/** Creates the business table, which a test must do before the first transaction. */
	public static final String CREATE_TABLE = "CREATE TABLE purchase (number BIGINT PRIMARY KEY)";

	/** The response to a call that has returned normally. */
	public static final String DONE = "done";

	/** The response to {@code find} if the reminder does not exist. */
	public static final String ABSENT = "absent";

	/** Printed by each run, followed by its number, its planned time and its token. */
	public static final String RECEIPT = "receipt runs: ";

	private final Semaphore releases = new Semaphore(0);

	private final Cluster cluster;

	private final JdbcTemplate jdbc;

	private final TransactionTemplate transactions;

	Purchases(Cluster cluster, JdbcTemplate jdbc, TransactionTemplate transactions) {
		this.cluster = cluster;
		this.jdbc = jdbc;
		this.transactions = transactions;
	}

	@TaskHandler(value = "receipt", maxPerGroup = 1, maxRetries = 1_000, maxCrashes = 1_000, backOff = "10ms")
	public void sendReceipt(long number, TaskContext run) {
		System.out.println(RECEIPT + "%s %s %s.".formatted(number, run.planned().toEpochMilli(), run.lock().token()));
	}

	String execute(List<String> words) {
		try {
			return switch (words.getFirst()) {
				case "transaction" -> transaction(words.subList(1, words.size()));
				case "direct" -> {
					change(words.get(1).split(":", -1));
					yield DONE;
				}
				case "release" -> {
					this.releases.release();
					yield DONE;
				}
				case "find" -> find(words.get(1));
				case "receipts" -> Integer.toString(this.cluster.tasks().list("receipt").size());
				case "events" -> eventsAfter(Long.parseLong(words.get(1)));
				default -> throw new IllegalArgumentException("Unknown command " + words);
			};
		}
		catch (ClusterException | DataAccessException | TransactionException | CompletionException ex) {
			System.out.println("The command %s has failed: %s".formatted(words, ex));
			return (ex instanceof NotAppliedException && words.getFirst().equals("direct")) ? NOT_APPLIED : FAILED;
		}
	}

	private String transaction(List<String> steps) {
		List<String> response = new ArrayList<>(List.of(DONE));
		Deque<Object> savepoints = new ArrayDeque<>();
		this.transactions.executeWithoutResult(
				(status) -> steps.forEach((step) -> step(step.split(":", -1), status, savepoints, response)));
		return String.join(" ", response);
	}

	private void step(String[] step, TransactionStatus status, Deque<Object> savepoints, List<String> response) {
		switch (step[0]) {
			case "savepoint" -> savepoints.push(status.createSavepoint());
			case "undo" -> status.rollbackToSavepoint(savepoints.pop());
			case "rollback" -> status.setRollbackOnly();
			case "error" -> ignoreFailedStatement();
			case "hold" -> afterCommit(this.releases::acquireUninterruptibly);
			case "find" -> afterCommit(() -> response.add(find(step[1])));
			default -> {
				this.jdbc.update("INSERT INTO purchase VALUES (?)", Long.parseLong(step[1]));
				change(step);
			}
		}
	}

	private void change(String[] change) {
		long number = Long.parseLong(change[1]);
		switch (change[0]) {
			case "receipt" -> {
				Task task = Task.of("receipt", number);
				this.cluster.tasks().enqueue((change.length > 2) ? task.group(change[2]) : task);
			}
			case "event" -> this.cluster.events().publish(new Purchased(number));
			case "put" -> this.cluster.tasks().put(Task.of("reminder", number).id(change[2]).after(Duration.ofDays(7)));
			case "cancel" -> this.cluster.tasks().cancel("reminder", change[2]);
			default -> throw new IllegalArgumentException("Unknown change " + change[0]);
		}
	}

	private void ignoreFailedStatement() {
		try {
			this.jdbc.update("INSERT INTO purchase VALUES (NULL)");
		}
		catch (DataAccessException ignored) {
			// Spring and the library then assume that the transaction commits.
		}
	}

	private static void afterCommit(Runnable action) {
		TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

			@Override
			public int getOrder() {
				return Ordered.HIGHEST_PRECEDENCE;
			}

			@Override
			public void afterCommit() {
				action.run();
			}

		});
	}

	private String find(String id) {
		return this.cluster.tasks().findData("reminder", id, Long.class).map(String::valueOf).orElse(ABSENT);
	}

	/**
	 * Returns the current revision, followed by the number of each event since the given
	 * revision, or by a gap. A listener method would not show a lost event, because it
	 * may miss the events that are stored while no instance is running.
	 */
	private String eventsAfter(long revision) {
		// This event marks the end of the feed.
		long end = this.cluster.events().publish(new Purchased(0)).revision();
		List<String> items = new ArrayList<>(List.of(Long.toString(end)));
		CompletableFuture<String> response = new CompletableFuture<>();
		WatchListener<ClusterEvent<Purchased>> listener = new WatchListener<>() {

			@Override
			public void onNext(ClusterEvent<Purchased> event) {
				if (event.revision() >= end) {
					response.complete(String.join(" ", items));
				}
				else if (event.payload().number() != 0) {
					items.add(Long.toString(event.payload().number()));
				}
			}

			@Override
			public void onGap(FeedGap gap) {
				response.complete(GAP + gap.cause());
			}

		};
		try (Watch _ = this.cluster.events().subscribe(Purchased.class, listener, WatchOptions.after(revision))) {
			return response.orTimeout(30, TimeUnit.SECONDS).join();
		}
	}

	@ClusterEventType("purchased")
	record Purchased(long number) {
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnBooleanProperty("purchases")
	@EnableAutoConfiguration
	static class Beans {

		@Bean
		DataSourceTransactionManager transactionManager(DataSource dataSource) {
			return new DataSourceTransactionManager(dataSource);
		}

		@Bean
		Purchases purchases(Cluster cluster, DataSource dataSource, DataSourceTransactionManager manager) {
			return new Purchases(cluster, new JdbcTemplate(dataSource), new TransactionTemplate(manager));
		}

	}

}
