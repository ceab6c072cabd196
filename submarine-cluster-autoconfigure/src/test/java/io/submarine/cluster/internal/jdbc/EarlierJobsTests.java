package io.submarine.cluster.internal.jdbc;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.protobuf.ByteString;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.SnapshotWriter;
import io.submarine.cluster.job.JobInfo;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.testing.InBothModes;
import io.submarine.cluster.testing.Instances;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.util.ClassUtils;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Migrates the job records that earlier releases have stored. */
@Tag("server")
@InBothModes
@ExtendWith(OutputCaptureExtension.class)
class EarlierJobsTests {

	private static final String JOB = "submarine-workbench/trashCleaner.deleteOldNotes";

	private static final EarlierRelease RELEASE = EarlierRelease.COMMIT_0643E7B1;

	@RegisterExtension
	final Instances instances = new Instances(ClassUtils.resolveClassName(
			"io.submarine.cluster.internal.integration.scheduling.ClusterSchedulingAutoConfiguration", null));

	private Cluster cluster;

	@ParameterizedTest
	@EnumSource
	void pauseAndHistorySurviveTheMigration(EarlierRelease release) throws IOException {
		restore(release.file(mode(), "backup"));
		Cleaner cleaner = startWorker();
		await().until(() -> !hasRecord());
		JobInfo before = job();
		List<String> recorded = Files.readAllLines(release.file(mode(), "data.txt"));
		assertThat(EarlierRelease.describe(before)).hasSize(2)
			.isEqualTo(recorded.stream().filter((line) -> line.matches("(job|run) .*")).toList());
		assertRunsOnlyAfterAResume(cleaner);
		assertThat(job().history().get(0).token()).isGreaterThan(before.history().get(0).token());
	}

	@Test
	void lockThatAnOldInstanceHasLeftBehindDoesNotDelayTheMigration() {
		restore(RELEASE.file(mode(), "backup"));
		try (ClusterLock _ = this.cluster.locks().acquire("jobs/" + JOB)) {
			Cleaner cleaner = startWorker();
			await().until(() -> !hasRecord());
			assertRunsOnlyAfterAResume(cleaner);
		}
	}

	@Test
	void jobWithAnUnreadableRecordStartsPaused(@TempDir Path folder, CapturedOutput output) throws IOException {
		ClusterState state = RELEASE.backup(mode());
		Put.Builder put = Put.newBuilder().setKey(Keys.JOBS + JOB).setValue(ByteString.copyFromUtf8("{broken"));
		CommandBatch.Builder batch = CommandBatch.newBuilder()
			.addCommands(Command.newBuilder().setReservedKeys(true).setPut(put));
		try (OutputStream out = Files.newOutputStream(folder.resolve("backup"))) {
			SnapshotWriter.write(ClusterStateMachine.apply(state, batch.build()).state().forBackup(), out);
		}
		restore(folder.resolve("backup"));

		Cleaner cleaner = startWorker();
		await().until(() -> !hasRecord());
		assertThat(job().paused()).isTrue();
		assertThat(job().history()).isEmpty();
		assertThat(output.getAll().lines().filter((line) -> line.contains("is unreadable"))).singleElement()
			.asString()
			.contains("ERROR", JOB, "{broken");
		assertRunsOnlyAfterAResume(cleaner);
	}

	private void assertRunsOnlyAfterAResume(Cleaner cleaner) {
		await().untilAsserted(() -> assertThat(job().schedule()).isEqualTo("fixed delay 0.05 s"));
		await().during(Duration.ofMillis(200)).until(() -> cleaner.runs.get() == 0);
		this.cluster.jobs().resume(JOB);
		await().until(() -> cleaner.runs.get() > 0);
	}

	private String mode() {
		return (this.instances.mode() == InBothModes.Mode.DATABASE) ? EarlierRelease.DATABASE
				: EarlierRelease.SERVER_LIST;
	}

	private void restore(Path backup) {
		this.cluster = this.instances.start(Object.class, "submarine.cluster.restore-from=" + backup)
			.getBean(Cluster.class);
	}

	private Cleaner startWorker() {
		return this.instances.start(Cleaner.class, "spring.application.name=submarine-workbench")
			.getBean(Cleaner.class);
	}

	private JobInfo job() {
		return this.cluster.jobs().find(JOB).orElseThrow();
	}

	private boolean hasRecord() {
		return this.cluster.metadata().get(Keys.JOBS + JOB, byte[].class).isPresent();
	}

	@Component("trashCleaner")
	@EnableScheduling
	static class Cleaner {

		final AtomicInteger runs = new AtomicInteger();

		@Scheduled(fixedDelay = 50, scheduler = "clusterScheduler")
		void deleteOldNotes() {
			this.runs.incrementAndGet();
		}

	}

}
