package io.submarine.cluster.internal.transport;

import java.util.Objects;

import com.google.common.base.Throwables;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.GreetingReply;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.security.AuthenticationException;
import io.submarine.cluster.internal.transport.frame.DisconnectException;

/**
 * The reason why a request to a server has failed, or why a {@link Link} is down.
 *
 * @param kind the kind of the failure
 * @param message a single line with the address of the server and the reason
 * @param cause the underlying exception, if any
 * @param reached the address of the server that was reached instead of the intended
 * server, or {@code null} if that did not happen
 */
public record LinkFailure(Kind kind, String message, @Nullable Throwable cause, @Nullable String reached) {

	static LinkFailure of(Kind kind, ServerAddress server, String reason) {
		return new LinkFailure(kind, server + ": " + reason, null, null);
	}

	/** Describes a connection that could not be opened or was lost. */
	static LinkFailure of(ServerAddress server, Throwable cause) {
		for (Throwable nested : Throwables.getCausalChain(cause)) {
			if (nested instanceof AuthenticationException) {
				return new LinkFailure(Kind.REFUSED, String.valueOf(nested.getMessage()), nested, null);
			}
		}
		if (cause instanceof DisconnectException disconnect) {
			Kind kind = (disconnect.reason() == DisconnectException.Reason.EARLIER_RELEASE) ? Kind.REFUSED : Kind.DOWN;
			return new LinkFailure(kind, server + ": the server " + cause.getMessage(), cause, null);
		}
		return new LinkFailure(Kind.DOWN, server + ": " + Objects.requireNonNullElse(cause.getMessage(), cause), cause,
				null);
	}

	/** Describes a rejected greeting. */
	static LinkFailure of(ServerAddress server, GreetingReply reply) {
		Kind kind = switch (reply.getVerdict()) {
			case INCOMPATIBLE -> Kind.REFUSED;
			case UNPROVEN -> Kind.UNPROVEN;
			default -> Kind.DOWN;
		};
		return new LinkFailure(kind, server + ": " + reply.getMessage().lines().findFirst().orElse("no reason given"),
				null, reply.getReached().isEmpty() ? null : reply.getReached());
	}

	/**
	 * Returns whether the configurations of the two sides do not match, such as their
	 * secrets or cluster names.
	 * @return {@code false} if a later attempt may succeed
	 */
	public boolean isRefusal() {
		return this.kind == Kind.REFUSED || this.kind == Kind.UNPROVEN;
	}

	LinkException toException(boolean sent) {
		return (isRefusal() && !sent) ? LinkException.refused(this.message, this.cause)
				: new LinkException(this.message, sent, this.cause);
	}

	/** The kinds of failures. */
	public enum Kind {

		/** The connection could not be opened, was lost, or was closed. */
		DOWN,

		/** The request received no response in time. */
		TIMED_OUT,

		/** Too many requests or streams are pending. */
		OVERLOADED,

		/** Authentication has failed, or the two sides are incompatible. */
		REFUSED,

		/** The server does not accept this instance in the role that it claims. */
		UNPROVEN

	}

}
