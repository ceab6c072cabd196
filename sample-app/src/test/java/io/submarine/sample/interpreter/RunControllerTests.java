package io.submarine.sample.interpreter;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

class RunControllerTests {

	@Test
	void runAndCancelReportAnUnknownOutcomeIfTheNoteCannotBeReadBack() {
		ClusterMetadataTemplate unreadable = mock(ClusterMetadataTemplate.class, (call) -> {
			throw new ReadFailedException("no quorum", null);
		});
		Cluster cluster = mock(Cluster.class);
		given(cluster.metadata()).willReturn(unreadable);
		RunController controller = new RunController(mock(ParagraphRuns.class));
		assertThatExceptionOfType(OutcomeUnknownException.class).isThrownBy(controller.run("n", "p", cluster)::call);
		assertThatExceptionOfType(OutcomeUnknownException.class).isThrownBy(controller.cancel("n", "p", cluster)::call);
	}

}
