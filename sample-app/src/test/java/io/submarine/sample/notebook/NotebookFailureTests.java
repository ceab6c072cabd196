package io.submarine.sample.notebook;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the errors that the notebook sends to a browser. */
class NotebookFailureTests {

	@Test
	void unknownOutcomeIsAnOutageWithAMessageForUsers() {
		assertThat(NotebookFailure.data(new OutcomeUnknownException("transaction may have been applied", null, null)))
			.containsEntry("outcome", "UNKNOWN")
			.containsEntry("outage", true)
			.containsEntry("detail", "transaction may have been applied")
			.hasEntrySatisfying("message",
					(message) -> assertThat(message).asString().startsWith("The cluster has not confirmed the change"));
	}

	@Test
	void refusalThatARetryCannotCureKeepsItsMessage() {
		assertThat(NotebookFailure.data(new NotAppliedException(Reason.LIMIT_EXCEEDED, "Too large", null)))
			.containsEntry("outcome", "NOT_APPLIED")
			.containsEntry("message", "Too large")
			.doesNotContainKey("outage");
	}

}
