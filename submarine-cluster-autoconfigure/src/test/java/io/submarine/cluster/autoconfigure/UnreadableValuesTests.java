package io.submarine.cluster.autoconfigure;

import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.actuator.health.ClusterHealthIndicator;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.MetadataChange;
import io.submarine.cluster.metadata.MetadataSerializer;
import io.submarine.cluster.task.ClusterTasks;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.testing.FreePorts;
import io.submarine.cluster.topic.ClusterTopics;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.submarine.cluster.autoconfigure.EventMembers.await;
import static io.submarine.cluster.autoconfigure.EventMembers.server;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.util.Throwables.getStackTrace;

/** Tests how an application learns of values that it cannot deserialize. */
@Tag("server")
@ExtendWith(OutputCaptureExtension.class)
class UnreadableValuesTests {

	private final int port = FreePorts.next();

	@TempDir
	Path directory;

	@Test
	void unreadableWatchedEntryShowsInHealthAndFailsTheNextStartup(CapturedOutput output) {
		server(this.directory, this.port).withBean(Limits.class).run((context) -> {
			ClusterMetadataTemplate metadata = context.getBean(ClusterMetadataTemplate.class);
			ClusterHealthIndicator health = new ClusterHealthIndicator(
					ClusterParts.of(context.getBean(Cluster.class), context.getBeanProvider(ClusterInstance.class)));
			await().until(() -> health.health(false).getStatus().equals(Status.UP));
			metadata.put("limits/ann", "hunter2");
			await().until(() -> health.health(false).getStatus().equals(Status.OUT_OF_SERVICE));
			assertThat(health.health().getDetails()).containsEntry("unreadableEntries", List.of("limits/ann"));
			metadata.put("limits/ann", 7);
			await().until(() -> health.health(false).getStatus().equals(Status.UP));
			metadata.put("limits/ann", "hunter2");
		});
		server(this.directory, this.port).withBean(Limits.class)
			.run((context) -> assertThat(getStackTrace(context.getStartupFailure()))
				.contains(ClusterStartException.class.getName(), "'limits/ann'"));
		assertThat(output).doesNotContain("hunter2");
	}

	@Test
	void dataOfTasksAndTopicMessagesIsNotQuoted(CapturedOutput output) {
		server(this.directory, this.port).withBean(Numbers.class).run((context) -> {
			ClusterTasks tasks = context.getBean(ClusterTasks.class);
			tasks.enqueue(Task.of("count", "hunter2").id("1"));
			assertThatExceptionOfType(ReadFailedException.class)
				.isThrownBy(() -> tasks.findData("count", "1", Integer.class))
				.satisfies((ex) -> assertThat(getStackTrace(ex)).doesNotContain("hunter2"));
			ClusterTopics topics = context.getBean(ClusterTopics.class);
			topics.subscribe("counts", Integer.class, (count) -> {
			});
			topics.publish("counts", "hunter2");
			await().until(() -> output.getAll().contains("threw a java.lang.NumberFormatException"));
		});
		assertThat(output).doesNotContain("hunter2");
	}

	static class Limits {

		Limits(ClusterMetadataTemplate metadata) {
			metadata.watch("limits/", Integer.class, MetadataChange::value);
		}

	}

	/** A serializer whose exceptions quote the value. */
	static class Numbers implements MetadataSerializer {

		@Override
		public byte[] serialize(Object value) {
			return value.toString().getBytes(StandardCharsets.UTF_8);
		}

		@Override
		public Object deserialize(byte[] bytes, Type type) {
			return Integer.valueOf(new String(bytes, StandardCharsets.UTF_8));
		}

	}

}
