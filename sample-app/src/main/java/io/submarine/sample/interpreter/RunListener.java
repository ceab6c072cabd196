package io.submarine.sample.interpreter;

import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.member.MemberEvent;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Profile;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/**
 * Listens for run requests and cancellations in an interpreter process and passes them to
 * the {@link RunWorker}.
 */
@Component
@Profile("interpreter")
@ConditionalOnProperty("submarine.interpreter.group-id")
class RunListener {

	private final String groupId;

	private final RunWorker worker;

	RunListener(@Value("${submarine.interpreter.group-id}") String groupId, RunWorker worker) {
		this.groupId = groupId;
		this.worker = worker;
	}

	@ClusterEventListener
	void requested(RunRequested event) {
		if (event.groupId().equals(this.groupId)) {
			this.worker.wake();
		}
	}

	/**
	 * Checks for waiting runs when this interpreter joins the cluster. Runs may have been
	 * requested before the interpreter was able to receive {@link RunRequested} events.
	 */
	@EventListener
	void joined(MemberEvent event) {
		if (event.kind() == MemberEvent.Kind.JOINED && event.member().id().equals(this.groupId)) {
			this.worker.wake();
		}
	}

	@ClusterEventListener
	void cancelled(RunCancelled event) {
		this.worker.cancel(event);
	}

}
