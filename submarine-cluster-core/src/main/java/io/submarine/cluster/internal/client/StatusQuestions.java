package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.StatusQuery;
import org.jspecify.annotations.Nullable;

/**
 * Asks servers for their status, at most one question to each at a time, and remembers
 * which of them knew no leader. Confined to the client's thread.
 */
final class StatusQuestions {

	/** How many times in a row the leader that an answer names is asked at once. */
	static final int MAX_HINTS = 3;

	/** A server that does not answer in time is lost. */
	private static final Duration ANSWER_LIMIT = Duration.ofSeconds(1);

	/**
	 * Callers that retry all the time while no server answers cause no more questions.
	 */
	private static final long ASK_ALL_PAUSE = Duration.ofMillis(100).toNanos();

	private final ClientThread thread;

	private final ServerRoutes routes;

	private final Listener listener;

	/** When each server was asked that then did not answer, or knew no leader. */
	private final Map<ServerAddress, Long> leaderless = new HashMap<>();

	/** All servers are to be asked after this moment. */
	private long askAllFrom;

	private long askedAllAt;

	private boolean askAllPlanned;

	StatusQuestions(ClientThread thread, ServerRoutes routes, Listener listener) {
		this.thread = thread;
		this.routes = routes;
		this.listener = listener;
		this.askedAllAt = thread.nanoTime() - ASK_ALL_PAUSE;
	}

	void ask(@Nullable ServerRoute route) {
		ask(route, MAX_HINTS);
	}

	void ask(@Nullable ServerRoute route, int hints) {
		if (route != null && !route.isAsked()) {
			route.noteQuestion(this.thread.nanoTime());
			new Question(route, hints).send(CallRequest.newBuilder().setStatus(StatusQuery.getDefaultInstance()));
		}
	}

	/** Asks the server that another one takes for the leader. */
	void askHinted(String hint, ServerRoute from, int hints) {
		if (!hint.isEmpty() && hints > 0) {
			ServerRoute hinted = this.routes.to(ServerAddress.parse(hint));
			if (hinted != from) {
				ask(hinted, hints - 1);
			}
		}
	}

	/** Asks each server soon. A question that is in flight does not count. */
	void askAllAgain() {
		this.askAllFrom = this.thread.nanoTime();
		planAskAll();
	}

	private void planAskAll() {
		if (!this.askAllPlanned) {
			this.askAllPlanned = true;
			this.thread.schedule(this::askAll, Math.max(0, this.askedAllAt + ASK_ALL_PAUSE - this.thread.nanoTime()));
		}
	}

	private void askAll() {
		this.askAllPlanned = false;
		this.askedAllAt = this.thread.nanoTime();
		for (ServerAddress server : this.routes.servers()) {
			ServerRoute route = this.routes.to(server);
			if (route.wasAskedSince(this.askAllFrom)) {
				continue;
			}
			if (route.isAsked()) {
				planAskAll();
				continue;
			}
			if (!route.isLocal() && !route.isReached()) {
				// The question would fail with the last attempt to connect.
				this.routes.drop(route);
			}
			ask(this.routes.to(server));
		}
	}

	/**
	 * Tells of a moment on the monotonic clock whether every server was asked after it
	 * and none knows a leader. A single server may be cut off from the others.
	 */
	LongPredicate leaderlessSince() {
		List<@Nullable Long> asked = new ArrayList<>();
		this.routes.servers().forEach((server) -> asked.add(this.leaderless.get(server)));
		return (moment) -> asked.stream().allMatch((at) -> at != null && at - moment >= 0);
	}

	void forgetAnswers() {
		this.leaderless.clear();
	}

	/** The question to one server. */
	final class Question extends EngineCall {

		final int hints;

		Question(ServerRoute route, int hints) {
			super(StatusQuestions.this.thread, route, ANSWER_LIMIT);
			this.hints = hints;
		}

		@Override
		void answered(CallReply reply) {
			StatusQuestions.this.listener.answered(this, reply.hasStatus()
					? new ReportedStatus(reply.getStatus(), StatusQuestions.this.thread.nanoTime()) : null);
		}

		@Override
		void failed(LinkException failure, boolean silent) {
			end(false);
			StatusQuestions.this.listener.unanswered(this.server, failure, silent);
		}

		/**
		 * Allows the next question.
		 * @param knowsLeader whether the server knows a leader that this client may use
		 */
		void end(boolean knowsLeader) {
			this.server.noteQuestionEnded();
			for (ServerAddress listed : StatusQuestions.this.routes.servers()) {
				if (this.server.isTo(listed)) {
					StatusQuestions.this.leaderless.compute(listed, (same, before) -> knowsLeader ? null : this.begin);
				}
			}
		}

	}

	interface Listener {

		/**
		 * Has to {@linkplain Question#end end} the question.
		 * @param status null if the server has refused to tell it
		 */
		void answered(Question question, @Nullable ReportedStatus status);

		/** The connection has failed, or the server was silent until the time limit. */
		void unanswered(ServerRoute route, LinkException failure, boolean silent);

	}

}
