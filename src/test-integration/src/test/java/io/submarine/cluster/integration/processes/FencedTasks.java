package io.submarine.cluster.integration.processes;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterException;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.TaskContext;
import io.submarine.cluster.task.TaskHandler;

import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Enqueues and runs tasks in the processes of a fault test. Each run writes twice under
 * its claim. If two claims of a group were valid at once, their writes would interleave,
 * and a later revision would have a smaller token.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBooleanProperty("fenced-tasks")
@EnableScheduling
@Import(FencedWorkflows.class)
public class FencedTasks {

	/** The start of all lines that {@link #check} needs. */
	public static final String PREFIX = "fenced task ";

	private final Cluster cluster;

	FencedTasks(Cluster cluster) {
		this.cluster = cluster;
	}

	/**
	 * Waits until all tasks and {@link FencedWorkflows} that have been acknowledged so
	 * far have run, and verifies the limit of each group.
	 * @param logs supplies the output of all processes, including those that have exited
	 */
	public static void check(Callable<String> logs) throws Exception {
		Set<String> acknowledged = DatabaseDeployment.await("an acknowledged task")
			.until(() -> ids(logs.call(), "acknowledged"), (ids) -> !ids.isEmpty());
		DatabaseDeployment.await("a run of every acknowledged task").untilAsserted(() -> {
			String output = logs.call();
			FencedWorkflows.check(output);
			acknowledged.removeAll(ids(output, "finished"));
			assertThat(acknowledged).isEmpty();
		});
		find(logs.call(), "of (\\S+) wrote revision (\\d+) with token (\\d+)")
			.sorted(Comparator.comparingLong((write) -> Long.parseLong(write.group(2))))
			.collect(Collectors.groupingBy((write) -> write.group(1),
					Collectors.mapping((write) -> Long.valueOf(write.group(3)), Collectors.toList())))
			.forEach((group, tokens) -> assertThat(tokens).as("the tokens of %s", group).isSorted());
	}

	private static Set<String> ids(String logs, String event) {
		return find(logs, "(\\S+) " + event).map((line) -> line.group(1)).collect(Collectors.toSet());
	}

	private static Stream<MatchResult> find(String logs, String regex) {
		return Pattern.compile(PREFIX + regex + "\\.").matcher(logs).results();
	}

	/** Enqueues two tasks of one group, so that they compete for its limit. */
	@Scheduled(fixedDelayString = "#{1000 + ${extra-millis:0}}")
	public void enqueue() {
		String group = "group-" + ThreadLocalRandom.current().nextInt(3);
		try {
			for (UUID id : List.of(UUID.randomUUID(), UUID.randomUUID())) {
				this.cluster.tasks().enqueue(Task.of("fenced", group).id(id.toString()).group(group));
				System.out.println(PREFIX + id + " acknowledged.");
			}
		}
		catch (ClusterException ex) {
			System.out.println("A task was not acknowledged: " + ex);
		}
	}

	@TaskHandler(value = "fenced", maxPerGroup = 1, maxRetries = 1_000, maxCrashes = 1_000, backOff = "10ms")
	public void run(String group, TaskContext context) throws InterruptedException {
		write(group, context);
		Thread.sleep(30);
		write(group, context);
		System.out.println(PREFIX + context.id() + " finished.");
	}

	private void write(String group, TaskContext context) {
		long token = context.lock().token();
		long revision = this.cluster.metadata()
			.commit(Transaction.when(context.lock().key()).isPresent().thenPut("fenced/" + group, token))
			.revision();
		System.out.println(PREFIX + "of %s wrote revision %s with token %s.".formatted(group, revision, token));
	}

}
