package io.submarine.cluster.integration.browser;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;

import io.submarine.cluster.task.ClusterTasks;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.TaskHandler;
import io.submarine.cluster.task.TaskInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@EnabledIf(value = "io.submarine.cluster.integration.browser.Chromium#isThereOrMustBe",
		disabledReason = "needs chromium and chromedriver, of Debian's packages chromium and chromium-driver")
class ConsoleTasksTests {

	@Test
	void operatorStopsRetriesAndCancelsTasks(@TempDir Path directory) {
		try (ConsoleApplication application = new ConsoleApplication(directory,
				List.of(ConsoleApplication.Open.class, Work.class), ConsoleApplication.WRITABLE,
				ConsoleApplication.VALUES, "spring.application.name=shop");
				Chromium chromium = new Chromium();
				ConsoleWindow window = new ConsoleWindow(chromium)) {
			ClusterTasks tasks = application.cluster().tasks();
			tasks.enqueue(Task.of("mail", "fail").id("a").group("alice"));
			tasks.enqueue(Task.of("mail", "hang").id("b"));
			tasks.enqueue(Task.of("lost", "data"));
			window.open(application.url("/actuator/cluster"));
			window.awaitText(".verdict", "tasks need attention", "Tasks without a worker: shop/lost",
					"Failed tasks: shop/mail");
			window.awaitText("[aria-label=Tasks] [data-key='shop/lost']", "No worker");
			window.click("[aria-label=Tasks]", "shop/mail");
			window.awaitText("tr[data-key=a]", "Failed", "group alice", "<b>503</b>");
			window.awaitText("tr[data-key=b]", "Running");
			window.takeScreenshot("tasks");
			operate(window, "b", "Stop");
			window.find("tr[data-key=b] [data-key=Retry]");
			operate(window, "b", "Retry");
			window.awaitText("tr[data-key=b]", "Running");

			window.click("tr[data-key=a]", "Cancel");
			long shown = tasks.find("mail", "a").orElseThrow().history().get(0).token();
			tasks.retry("mail", "a");
			await().until(() -> tasks.find("mail", "a").orElseThrow().history().get(0).token() > shown);
			window.click("dialog", "Cancel task");
			window.awaitText("dialog", "has run again");
			window.click("dialog", "Close");
			operate(window, "b", "Cancel");
			window.awaitGone("tr[data-key=b]");
			assertThat(tasks.list("mail")).extracting(TaskInfo::id).containsExactly("a");
		}
	}

	private static void operate(ConsoleWindow window, String id, String action) {
		window.click("tr[data-key=%s]".formatted(id), action);
		window.click("dialog", action + " task");
		window.click(".result", "Close");
	}

	static class Work {

		@TaskHandler(value = "mail", maxRetries = 0)
		void mail(String what) throws InterruptedException {
			new CountDownLatch(what.equals("hang") ? 1 : 0).await();
			throw new IllegalStateException("The server responded with <b>503</b>");
		}

	}

}
