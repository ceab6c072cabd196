package io.submarine.docs.tasks;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.task.ClusterWorkflows;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.TaskContext;
import io.submarine.cluster.task.TaskHandler;
import io.submarine.cluster.task.Workflow;
import io.submarine.cluster.task.WorkflowInfo;

import org.springframework.transaction.annotation.Transactional;

/** The workflow of {@code docs/tasks.md}. */
class Archives {

	private final List<String> notified = new CopyOnWriteArrayList<>();

	private final ClusterWorkflows workflows;

	private final Videos videos;

	Archives(ClusterWorkflows workflows, Videos videos) {
		this.workflows = workflows;
		this.videos = videos;
	}

	@Transactional
	public void archive(String playlist, String tenant) {
		this.workflows.start(Workflow.of(Task.of("scan", new Playlist(playlist, tenant)))
			.then(Task.of("sum", playlist).id("total"))
			.then(Task.of("notify", tenant))
			.otherwise(Task.of("apologize", tenant))
			.id("archive-" + playlist));
	}

	@TaskHandler("scan")
	void scan(Playlist playlist, TaskContext context) {
		for (String video : this.videos.list(playlist.name())) {
			context.add(Task.of("download", video).id(video).group(playlist.tenant()));
		}
	}

	@TaskHandler(value = "download", rate = "5/1s")
	long download(String video) {
		return this.videos.download(video);
	}

	@TaskHandler("sum")
	long sum(TaskContext context) {
		return context.results("download", Long.class).values().stream().mapToLong(Long::longValue).sum();
	}

	@TaskHandler("notify")
	void notifyTenant(String tenant) {
		this.notified.add(tenant);
	}

	@TaskHandler("apologize")
	void apologize(String tenant) {
		this.notified.add("sorry, " + tenant);
	}

	Optional<Long> totalSize(String playlist) {
		return this.workflows.await("archive-" + playlist, Duration.ofSeconds(30))
			.filter((workflow) -> workflow.state() == WorkflowInfo.State.SUCCEEDED)
			.map((workflow) -> this.workflows.results(workflow.id(), "sum", Long.class).get("total"));
	}

	List<String> notified() {
		return this.notified;
	}

	record Playlist(String name, String tenant) {
	}

	/** Stands in for the API of a video service. */
	interface Videos {

		List<String> list(String playlist);

		long download(String video);

	}

}
