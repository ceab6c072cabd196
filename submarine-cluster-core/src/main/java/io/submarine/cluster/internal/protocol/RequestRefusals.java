package io.submarine.cluster.internal.protocol;

import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

/**
 * Factory methods for {@link Refusal} messages, which tell a client why a server rejected
 * or could not complete a request.
 */
public final class RequestRefusals {

	private RequestRefusals() {
	}

	public static Refusal notLeader(@Nullable ServerAddress leader) {
		return (leader != null) ? Refusal.newBuilder()
			.setCode(Refusal.Code.NOT_LEADER)
			.setMessage("the server is not the Raft leader")
			.setLeader(leader.toString())
			.build() : noQuorum("no leader is currently known to the server");
	}

	public static Refusal noQuorum(String message) {
		return of(Refusal.Code.NO_QUORUM, message);
	}

	public static Refusal unavailable(String message) {
		return of(Refusal.Code.UNAVAILABLE, message);
	}

	public static Refusal queueFull(String message) {
		return of(Refusal.Code.QUEUE_FULL, message);
	}

	public static Refusal invalid(String message) {
		return of(Refusal.Code.INVALID, message);
	}

	public static Refusal timedOut(String message) {
		return of(Refusal.Code.TIMED_OUT, message);
	}

	public static Refusal outcomeUnknown(String message) {
		return of(Refusal.Code.OUTCOME_UNKNOWN, message);
	}

	/** Returns the response to a write that may or may not be in the log. */
	public static Refusal inDoubt(String cause) {
		return outcomeUnknown(
				"the write was proposed, but the server does not know whether it was committed: " + cause);
	}

	private static Refusal of(Refusal.Code code, String message) {
		return Refusal.newBuilder().setCode(code).setMessage(message).build();
	}

}
