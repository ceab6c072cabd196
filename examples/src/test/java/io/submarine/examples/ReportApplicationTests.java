package io.submarine.examples;

import java.time.Duration;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.test.TestCluster;
import io.submarine.examples.job.ReportApplication;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.util.StringUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@ExtendWith(OutputCaptureExtension.class)
class ReportApplicationTests {

	private static final Duration WAIT = Duration.ofSeconds(60);

	@RegisterExtension
	final TestCluster cluster = TestCluster.serverList(ReportApplication.class)
		.size(1)
		.properties("report.sender=first", "report.cron=* * * * * *");

	@Test
	void reportJobMovesToTheSecondInstanceOnlyAfterTheFirstIsDrained(CapturedOutput log) {
		await().atMost(WAIT).until(() -> log.getOut().contains("Report from first"));
		this.cluster.add("report.sender=second");
		await().atMost(WAIT)
			.until(() -> StringUtils.countOccurrencesOf(log.getOut(), "from first, instances running: 2") >= 2);
		assertThat(log).doesNotContain("Report from second");

		this.cluster.instance(0).bean(Cluster.class).drain(WAIT);
		await().atMost(WAIT).until(() -> log.getOut().contains("Report from second"));
	}

}
