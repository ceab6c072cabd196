package io.submarine.cluster.internal.transport.guard;

import java.util.Objects;

import io.grpc.Metadata;
import io.grpc.Status;

/**
 * Recognizes the releases below format level 3, which must exchange no message with this
 * release. They name the caller in another header, so each side rejects the calls of the
 * other before it reads a message.
 */
public final class EarlierRelease {

	private static final Metadata.Key<String> CALLER = Metadata.Key.of("submarine-member",
			Metadata.ASCII_STRING_MARSHALLER);

	private static final String INSTRUCTION = "the two cannot work together. To upgrade, stop all instances of the "
			+ "earlier release, including clients, and then start them with the newer release";

	/** The response to a call of an earlier release, which shows the description. */
	static final Status REJECTION = Status.UNAUTHENTICATED
		.withDescription("the server runs a newer release than this instance, and " + INSTRUCTION);

	private EarlierRelease() {
	}

	static boolean isCaller(Metadata headers) {
		return headers.containsKey(CALLER);
	}

	/**
	 * Returns the given status, with the instruction as its description if it is the
	 * rejection by a server of an earlier release.
	 */
	public static Status explain(Status status) {
		boolean missesHeader = status.getCode() == Status.Code.UNAUTHENTICATED
				&& Objects.requireNonNullElse(status.getDescription(), "").contains(CALLER.name());
		return missesHeader
				? status.withDescription("the server runs an earlier release than this instance, and " + INSTRUCTION)
				: status;
	}

}
