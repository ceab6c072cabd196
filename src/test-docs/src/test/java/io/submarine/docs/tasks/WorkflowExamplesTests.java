package io.submarine.docs.tasks;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.task.ClusterTasks;
import io.submarine.cluster.task.ClusterWorkflows;
import io.submarine.cluster.task.FinalTaskException;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.WorkflowInfo;
import io.submarine.docs.ExampleDatabase;
import io.submarine.docs.tasks.Payments.Answer;
import io.submarine.docs.tasks.Payments.Payment;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Runs the examples of workflows and failures. Charges have no retries, so a postponement
 * that used an attempt would fail them.
 */
@SpringBootTest(classes = WorkflowExamplesTests.Application.class,
		properties = "submarine.cluster.tasks.types.charge.max-retries=0")
@DirtiesContext
class WorkflowExamplesTests {

	private static final Duration LIMIT = Duration.ofSeconds(30);

	@Autowired
	private ClusterWorkflows workflows;

	@Autowired
	private Archives archives;

	@Autowired
	private FakeVideos videos;

	@Test
	void workflowSumsTheResultsOfAddedTasksAndStartsOnlyOnce() {
		this.archives.archive("a,bb,ccc", "acme");
		assertThat(this.archives.totalSize("a,bb,ccc")).contains(6L);

		this.archives.archive("a,bb,ccc", "acme");
		assertThat(this.archives.totalSize("a,bb,ccc")).contains(6L);
		assertThat(this.archives.notified()).containsOnlyOnce("acme");
	}

	@Test
	void rollbackDiscardsTheWorkflow(@Autowired PlatformTransactionManager transactions) {
		new TransactionTemplate(transactions).executeWithoutResult((status) -> {
			this.archives.archive("discarded", "acme");
			status.setRollbackOnly();
		});
		assertThat(this.workflows.find("archive-discarded")).isEmpty();
	}

	@Test
	void retryRepeatsOnlyTheFailedTask() {
		this.archives.archive("private,public", "globex");
		assertThat(this.workflows.await("archive-private,public", LIMIT)).map(WorkflowInfo::state)
			.contains(WorkflowInfo.State.FAILED);
		await().atMost(LIMIT).untilAsserted(() -> assertThat(this.archives.notified()).contains("sorry, globex"));
		assertThat(this.archives.notified()).doesNotContain("globex");

		this.workflows.retry("archive-private,public");
		assertThat(this.archives.totalSize("private,public")).contains(13L);
		assertThat(this.videos.requested).containsOnlyOnce("public");
	}

	@Test
	void declinedChargeIsReportedAndCanBeRetried(@Autowired ClusterTasks tasks, @Autowired Payments payments) {
		tasks.enqueue(Task.of("charge", new Payment(7)));
		await().atMost(LIMIT)
			.untilAsserted(() -> assertThat(payments.outcomes).containsEntry(7L, "The card was declined"));

		payments.retryFailedCharges();
		await().atMost(LIMIT).untilAsserted(() -> assertThat(payments.outcomes).containsEntry(7L, "paid"));
	}

	@EnableAutoConfiguration
	@Import({ Archives.class, Payments.class, FakeVideos.class, FakeBank.class, ExampleDatabase.class })
	static class Application {

	}

	/** A playlist's name lists its videos, and a video is as large as its name. */
	static class FakeVideos implements Archives.Videos {

		private final List<String> requested = new CopyOnWriteArrayList<>();

		@Override
		public List<String> list(String playlist) {
			return List.of(playlist.split(","));
		}

		@Override
		public long download(String video) {
			boolean first = !this.requested.contains(video);
			this.requested.add(video);
			if (first && video.equals("private")) {
				throw new FinalTaskException("The video is private");
			}
			return video.length();
		}

	}

	static class FakeBank implements Payments.Bank {

		private final Queue<Answer> answers = new ConcurrentLinkedQueue<>(
				List.of(Answer.BUSY, Answer.DECLINED, Answer.ACCEPTED));

		@Override
		public Answer charge(Payment payment) {
			return this.answers.remove();
		}

	}

}
