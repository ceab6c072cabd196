package io.submarine.cluster.internal.server.sql;

import org.jspecify.annotations.Nullable;

/**
 * Indicates that this process cannot load the cluster's state, however often it tries,
 * for example because its release is too old or its heap is too small.
 */
final class UnsuitableInstanceException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	UnsuitableInstanceException(String message, @Nullable Throwable cause) {
		super(message, cause);
	}

}
