package io.submarine.cluster.internal.database;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a {@link Registry} operation fails. An update may have been applied, or may
 * still be applied later. The message names the cause and, if known, the remedy.
 */
public class RegistryException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	public RegistryException(String message, @Nullable Throwable cause) {
		super(message, cause);
	}

}
