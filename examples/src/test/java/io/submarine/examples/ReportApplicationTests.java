package io.submarine.examples;

import java.time.Duration;

import io.submarine.cluster.Cluster;
import io.submarine.examples.job.ReportApplication;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.util.StringUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@SpringBootTest(classes = ReportApplication.class, properties = { "report.sender=first", "report.cron=* * * * * *" })
@ExtendWith(OutputCaptureExtension.class)
@DirtiesContext
class ReportApplicationTests {

	private static final Duration WAIT = Duration.ofSeconds(60);

	@Autowired
	private ApplicationContext first;

	@Test
	@SuppressWarnings("try") // the second instance is observed by its log
	void reportJobMovesToTheSecondInstanceOnlyAfterTheFirstIsDrained(CapturedOutput log) {
		await().atMost(WAIT).until(() -> log.getOut().contains("Report from first"));
		try (var second = Instances.join(this.first, ReportApplication.class, "--report.sender=second",
				"--report.cron=* * * * * *")) {
			await().atMost(WAIT)
				.until(() -> StringUtils.countOccurrencesOf(log.getOut(), "from first, instances running: 2") >= 2);
			assertThat(log).doesNotContain("Report from second");

			this.first.getBean(Cluster.class).drain(WAIT);
			await().atMost(WAIT).until(() -> log.getOut().contains("Report from second"));
		}
	}

}
