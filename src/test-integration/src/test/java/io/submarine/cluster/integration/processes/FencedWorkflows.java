package io.submarine.cluster.integration.processes;

import java.util.Collections;
import java.util.List;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterException;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.TaskContext;
import io.submarine.cluster.task.TaskHandler;
import io.submarine.cluster.task.Workflow;

import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.Scheduled;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Starts and runs workflows beside the {@link FencedTasks}. The first task adds two parts
 * with the token of its run. The last stage must find exactly the parts of the run that
 * has succeeded, so a lost or duplicated part and an early stage are both visible.
 */
@Configuration(proxyBeanMethods = false)
public class FencedWorkflows {

	private static final int ATTEMPTS = 1_000;

	private static final String BROKEN = FencedTasks.PREFIX + "of a workflow has found ";

	private final Cluster cluster;

	FencedWorkflows(Cluster cluster) {
		this.cluster = cluster;
	}

	static void check(String logs) {
		assertThat(logs.lines().filter((line) -> line.contains(BROKEN))).as("workflows with wrong parts").isEmpty();
	}

	@Scheduled(fixedDelayString = "#{1500 + ${extra-millis:0}}")
	public void start() {
		try {
			String id = this.cluster.workflows()
				.start(Workflow.of(Task.of("split", 2).id("first")).then(Task.of("join", 2)));
			System.out.println(FencedTasks.PREFIX + id + " acknowledged.");
		}
		catch (ClusterException ex) {
			System.out.println("A workflow was not acknowledged: " + ex);
		}
	}

	@TaskHandler(value = "split", maxRetries = ATTEMPTS, maxCrashes = ATTEMPTS, backOff = "10ms")
	public long split(int parts, TaskContext context) throws InterruptedException {
		for (int i = 0; i < parts; i++) {
			context.add(Task.of("part", context.lock().token()));
		}
		Thread.sleep(30);
		return context.lock().token();
	}

	@TaskHandler(value = "part", maxRetries = ATTEMPTS, maxCrashes = ATTEMPTS, backOff = "10ms")
	public long part(long token) throws InterruptedException {
		Thread.sleep(30);
		return token;
	}

	@TaskHandler(value = "join", maxRetries = ATTEMPTS, maxCrashes = ATTEMPTS, backOff = "10ms")
	public void join(int parts, TaskContext context) {
		Long token = context.results("split", Long.class).get("first");
		List<Long> found = List.copyOf(context.results("part", Long.class).values());
		System.out.println(found.equals(Collections.nCopies(parts, token))
				? FencedTasks.PREFIX + context.workflowId() + " finished."
				: BROKEN + found + " instead of " + token + ".");
	}

}
